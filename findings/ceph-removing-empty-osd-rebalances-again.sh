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
for folder in "$dir"/usr/lib/*-linux-gnu "$dir"/usr/lib/*-linux-gnu/ceph "$dir"/lib/*-linux-gnu; do
    LD_LIBRARY_PATH=${LD_LIBRARY_PATH:-}:$folder
done
export LD_LIBRARY_PATH
cd "$dir"
crush() { usr/bin/crushtool "$@"; }

# Prints the replica placement of 10,000 objects as "object disk" lines: places MAP OPTION...
# Uses a file because a slow pipe loses some of crushtool's output.
places() {
    map=$1
    shift
    crush -i "$map" --test --rule 0 --num-rep 3 --min-x 0 --max-x 9999 --show-mappings "$@" > mappings 2>&1
    tr '[,]' '   ' < mappings | awk '/^CRUSH rule/ { for (i = 6; i <= NF; i++) print $5, $i }' | sort
}
moved() { comm -13 "$1" "$2" | wc -l; }

{
    crush --build --num_osds 12 -o whole host straw2 2 root straw2 0
    crush -i whole --remove-item osd.0 -o removed
    crush -i whole --reweight-item osd.0 0 -o weightless
} > log 2>&1
places whole > at-first
places whole --weight 0 0 > out
places removed > gone
places weightless > light

held=$(grep -c ' 0$' at-first)
first=$(moved at-first out)
second=$(moved out gone)
once=$(moved at-first light)
after=$(moved light gone)
echo "disk 0 holds $held of $(wc -l < at-first) copies"
echo "marked out: $first copies move; removed after that: $second more"
echo "weight 0 in the map: $once copies move; removed after that: $after more"
[ "$first" -eq "$held" ] && [ "$second" -gt "$first" ] && [ "$once" -lt $((first + second)) ] && [ "$after" -eq 0 ]
