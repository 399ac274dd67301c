#!/bin/sh
# Ceph 16.2.15 (Debian 12), `crushtool`: removing an empty disk from the map moves more data than marking it out did.
#
# Expected: a disk that is out holds no data, so removing its entry moves nothing.
# Observed: with 12 disks on 6 hosts and 3 replicas, marking disk 0 out moves only its own replicas. Removing it later
#   moves more, all between healthy disks, because removal changes the host's weight and "out" does not.
# Impact: one failed disk causes two rebalances, the larger one during cleanup.
# Workaround: set its weight in the map to 0 immediately (`ceph osd crush reweight`). Data then moves once, fewer
#   replicas move in total, and removal moves none.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'ceph-base=16.2.15*' 'librados2=16.2.15*' \
        libboost-iostreams1.74.0 libboost-program-options1.74.0 libboost-thread1.74.0 libfmt9 libibverbs1 \
        libnl-3-200 libnl-route-3-200 librdmacm1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
for subdir in "$dir"/usr/lib/*-linux-gnu "$dir"/usr/lib/*-linux-gnu/ceph "$dir"/lib/*-linux-gnu; do
    LD_LIBRARY_PATH=${LD_LIBRARY_PATH:-}:$subdir
done
export LD_LIBRARY_PATH
cd "$dir"
crush() { usr/bin/crushtool "$@"; }

# Prints the replica placement of 10,000 objects as "object disk" lines: placement MAP OPTION...
# Uses a file because a slow pipe loses some of crushtool's output.
placement() {
    map=$1
    shift
    crush -i "$map" --test --rule 0 --num-rep 3 --min-x 0 --max-x 9999 --show-mappings "$@" > mappings 2>&1
    tr '[,]' '   ' < mappings | awk '/^CRUSH rule/ { for (i = 6; i <= NF; i++) print $5, $i }' | sort
}
count_moved() { comm -13 "$1" "$2" | wc -l; }

{
    crush --build --num_osds 12 -o original host straw2 2 root straw2 0
    crush -i original --remove-item osd.0 -o removed
    crush -i original --reweight-item osd.0 0 -o reweighted
} > log 2>&1
placement original > initial
placement original --weight 0 0 > after-out
placement removed > after-removal
placement reweighted > after-reweight

stored=$(grep -c ' 0$' initial)
moved_by_out=$(count_moved initial after-out)
moved_by_removal=$(count_moved after-out after-removal)
moved_by_reweight=$(count_moved initial after-reweight)
moved_by_late_removal=$(count_moved after-reweight after-removal)
echo "disk 0 holds $stored of $(wc -l < initial) replicas"
echo "marked out: $moved_by_out replicas move; then removed: $moved_by_removal more"
echo "weight 0 in the map: $moved_by_reweight replicas move; then removed: $moved_by_late_removal more"
[ "$moved_by_out" -eq "$stored" ] && [ "$moved_by_removal" -gt "$moved_by_out" ] &&
    [ "$moved_by_reweight" -lt $((moved_by_out + moved_by_removal)) ] && [ "$moved_by_late_removal" -eq 0 ]
