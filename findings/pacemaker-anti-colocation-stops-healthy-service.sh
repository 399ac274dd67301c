#!/bin/sh
# Pacemaker 2.1.5: with an anti-colocation constraint, one host's failure stops the healthy service on the other.
#
# Expected: two services that must not share a host run on two hosts. When one host fails, its service stays down and
#   the other keeps running, especially with a stickiness of INFINITY.
# Observed: the constraint places one service (`rsc`) relative to the other (`with-rsc`). If the host of `with-rsc`
#   fails, that service starts on the survivor and evicts the healthy `rsc`. The opposite failure behaves as expected.
#   With a score of -1000 instead of -INFINITY, both run on the survivor.
# Impact: one crash interrupts two services. The constraint looks symmetric, but the order of its names sets a priority.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'pacemaker-cli-utils=2.1.5*' 'pacemaker-common=2.1.5*' \
        libpacemaker1 libpe-status28 libpe-rules26 libcib27 libcrmcommon34 libcrmservice28 liblrmd28 libstonithd26 \
        libqb100 libpils2 libltdl7 libxslt1.1 libxml2 libicu72
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
library=$(echo "$dir"/usr/lib/*-linux-gnu)

# Prints the cluster status record for a service operation: operation SERVICE NAME CALL RESULT
operation() {
    magic="$3:1:$4:00000000-0000-0000-0000-000000000001"
    echo "<lrm_rsc_op id='$1_last_0' operation_key='$1_$2_0' operation='$2' crm_feature_set='3.16.2' interval='0'
        transition-key='$magic' transition-magic='0:$4;$magic' call-id='$3' rc-code='$4' op-status='0'
        op-digest='f2317cad3d54cec5d7d7aa7d0bf35cf8'/>"
}

# Prints the cluster's response to a host failure: simulate_failure FAILED_SERVICE RUNNING_SERVICE SCORE
simulate_failure() {
    cat > "$dir/cluster.xml" <<XML
<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="dead"/><node id="2" uname="alive"/></nodes>
    <resources>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="mail" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints><rsc_colocation id="anti-colocation" rsc="web" with-rsc="mail" score="$3"/></constraints>
    <rsc_defaults><meta_attributes id="defaults">
      <nvpair id="stickiness" name="resource-stickiness" value="INFINITY"/>
    </meta_attributes></rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="dead" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <node_state id="2" uname="alive" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2"><lrm_resources>
        <lrm_resource id="$2" class="ocf" provider="pacemaker" type="Dummy">$(operation "$2" start 5 0)</lrm_resource>
        <lrm_resource id="$1" class="ocf" provider="pacemaker" type="Dummy">$(operation "$1" monitor 3 7)</lrm_resource>
      </lrm_resources></lrm>
    </node_state>
  </status>
</cib>
XML
    LD_LIBRARY_PATH=$library:$dir/usr/lib PCMK_schema_directory=$dir/usr/share/pacemaker CIB_shadow_dir=$dir \
        "$dir/usr/sbin/crm_simulate" --xml-file "$dir/cluster.xml" --run |
        awk '/^  \* (Start|Stop|Move|Restart) / { printf "%s%s %s", n++ ? ", " : "", tolower($2), $3 } END { print "" }'
}

web_fails=$(simulate_failure web mail -INFINITY)
mail_fails=$(simulate_failure mail web -INFINITY)
soft=$(simulate_failure mail web -1000)
echo "web is anti-colocated with mail. Actions if web's host fails: ${web_fails:-none};" \
    "if mail's host fails: $mail_fails; with a score of -1000: $soft"
[ "$web_fails" = "" ] && [ "$mail_fails" = "stop web, start mail" ] && [ "$soft" = "start mail" ]
