#!/usr/bin/env bash
# Shows without Whitewater that a member of etcd can silently lose its keys in a power failure (docs/FOUND.md). It needs root, ip, and curl:
#
#   unshare --mount --net tools/lose-keys-on-ext4.sh PATH-OF-ETCD [ext4|xfs]
#
# Three members run with default settings, and the third keeps its data on a loop device. A copy of that device's file has exactly what the file
# system has sent to its disk, so it stands for the disk after a power failure. The script exits with 1 if the member has lost keys.
set -euo pipefail
etcd=$(realpath "$1") kind=${2:-ext4} pids=()
work=$(mktemp -d) && cd "$work"
trap 'kill -KILL "${pids[@]}" 2>/dev/null; wait 2>/dev/null; umount -q disk; cd /; rm -rf "$work"' EXIT
ip link set lo up

# start N DIRECTORY starts a member.
start() {
	"$etcd" --name "n$1" --data-dir "$2" --{listen,advertise}-client-urls="http://127.0.0.1:237$1" --{listen,initial-advertise}-peer-urls="http://127.0.0.1:238$1" \
		--initial-cluster n1=http://127.0.0.1:2381,n2=http://127.0.0.1:2382,n3=http://127.0.0.1:2383 2>"n$1.log" &
	pids[$1]=$!
}

# put KEY TIMES writes a key through the first member.
put() { curl -sfZ --noproxy '*' -d "{\"key\": \"$(printf %s "$1" | base64)\"}" "http://127.0.0.1:2371/v3/kv/put?[1-$2]" >/dev/null 2>&1; }

# count N prints how many keys a member finds in a linearizable read.
count() {
	curl -sf --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors -d '{"key": "AA==", "range_end": "AA==", "count_only": true}' "http://127.0.0.1:237$1/v3/kv/range" |
		sed -E 's/.*"count":"([0-9]+)".*/\1/'
}

truncate -s 1G disk.img && "mkfs.$kind" -q disk.img && mkdir disk && mount -o loop disk.img disk
start 1 n1 && start 2 n2 && count 1 >/dev/null
start 3 disk/n3 && count 3 >/dev/null
for i in {1..10}; do put "old$i" 1 && sleep 0.2; done

# The third member misses more entries than the leader keeps, so it gets the leader's database.
kill "${pids[3]}" && wait "${pids[3]}" || true
for i in {1..100}; do put "new$i" 56; done
sleep 1
start 3 disk/n3
timeout 60 sh -c 'until grep -q "closed old backend file" n3.log; do sleep 0.05; done'

# A second later, its power fails.
sleep 1
kill -STOP "${pids[3]}" && cp --sparse=always disk.img cut.img && kill -KILL "${pids[3]}" && wait "${pids[3]}" 2>/dev/null || true
umount disk && mount -o loop cut.img disk
start 3 disk/n3

all=$(count 1) kept=$(count 3)
echo "n1 has $all keys, and n3 has $kept"
[ "$kept" = "$all" ]
