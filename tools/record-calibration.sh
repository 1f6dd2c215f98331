#!/usr/bin/env bash
# Records benchmarks of etcd, Consul, and Redis for the tests in harness/internal/calibration, whose testdata/README.md has the method.
#
#     tools/record-calibration.sh DIRECTORY [SERIES...]
#
# A series is etcd, consul, or redis, or one of those followed by -faults; the default is all six. Each call adds six rounds of each series,
# which takes about 20 minutes in all. It needs whitewater, consul, and redis-server in PATH.
set -euo pipefail

[ $# -ge 1 ] || { echo "usage: $0 DIRECTORY [SERIES...]" >&2; exit 64; }
examples=$(cd "$(dirname "$0")/../examples/stores" && pwd)
mkdir -p "$1"
directory=$(cd "$1" && pwd)
shift
[ $# -gt 0 ] || set -- etcd consul redis etcd-faults consul-faults redis-faults

# A script that wastes CPU time before each write stands for a regression in the server's code.
{
	cat "$examples/redis/single.yaml"
	echo "write: EVAL \"for i = 1, 60000 do end return redis.call('SET', KEYS[1], ARGV[1])\" 1 {key} {value}"
} >"$directory/slower-redis.yaml"

# A server that takes two seconds longer to start stands for a slower recovery.
slow_start() { sed 's|^command: \[|&sh, -c, "test -e $0/started \&\& sleep 2; touch $0/started; exec \\"$@\\"", "{data}", |' "$1"; }
slow_start "$examples/redis/single.yaml" >"$directory/late-redis.yaml"
slow_start "$examples/consul/target.yaml" | sed "s|{here}|$examples/consul|g" >"$directory/late-consul.yaml"

# record SERIES VARIANT runs one benchmark. Its verdict doesn't matter: every run is kept.
record() {
	local flags command=(bench bench-puts --duration 10s --warmup 1s)
	[[ $1 != *-faults ]] || command=(run bench-puts --duration 6s --warmup 0s --rate 100/s --timeout 500ms)
	case $1/$2 in
	etcd-faults/slower) flags=(--failover --fault kill:leader@1s+4s --election-timeout 1500ms) ;;
	etcd-faults/*) flags=(--failover --fault kill:leader@1s+4s --election-timeout 500ms) ;;
	consul-faults/slower) flags=(--fault kill:n1@1s+200ms --target "$directory/late-consul.yaml" --nodes 1) ;;
	consul-faults/*) flags=(--fault kill:n1@1s+200ms --target "$examples/consul/target.yaml" --nodes 1) ;;
	redis-faults/slower) flags=(--fault kill:n1@1s+1s --target "$directory/late-redis.yaml") ;;
	redis-faults/*) flags=(--fault kill:n1@1s+1s --target "$examples/redis/single.yaml") ;;
	etcd/slower) flags=(--rate 500/s --node-arg backend-batch-limit=2) ;;
	etcd/*) flags=(--rate 500/s) ;;
	consul/slower) flags=(--rate 0 --clients 8 --target "$examples/consul/target.yaml" --nodes 2) ;;
	consul/*) flags=(--rate 0 --clients 8 --target "$examples/consul/target.yaml" --nodes 1) ;;
	redis/slower) flags=(--rate 500/s --target "$directory/slower-redis.yaml") ;;
	redis/*) flags=(--rate 500/s --target "$examples/redis/single.yaml") ;;
	esac
	mkdir -p "$directory/$1/$2"
	(cd "$directory/$1/$2" && whitewater "${command[@]}" --quiet "${flags[@]}" >>log 2>&1) || true
}

# The shortest comparison has six rounds. The variants take turns, and no variant always comes first.
variants=(base unchanged slower)
for series; do
	for round in 0 1 2 3 4 5; do
		for turn in 0 1 2; do
			record "$series" "${variants[(round + turn) % 3]}"
		done
	done
done
