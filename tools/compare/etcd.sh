# shellcheck shell=bash disable=SC2154
# The comparison with etcd's own benchmark, on a cluster that Whitewater starts.
#
# TOTAL (operations of a turn, 40000), CLIENTS (64), CONNS (for each member, 2), and NODES ("1 3") change the load. KINDS
# ("puts reads serializable-reads") chooses rows, and BENCHMARK names a benchmark that is already built.

compare_etcd() {
	local version=v3.7.3 total=${TOTAL:-40000} clients=${CLIENTS:-64} conns=${CONNS:-2} benchmark=${BENCHMARK:-$temp/benchmark}
	local members endpoints kind
	[ -n "${BENCHMARK:-}" ] || build_peer go.etcd.io/etcd/v3/tools/benchmark $version "$benchmark"
	print_head benchmark "etcd's benchmark $version: $total operations, $clients clients, $conns connections to each member."
	for members in ${NODES:-1 3}; do
		start_server "$whitewater" cluster up --nodes "$members" --direct -o json --store "$temp/clusters"
		await_server '^}'
		endpoints=$(grep -oE '127\.0\.0\.1:[0-9]+' "$temp/server" | head -n "$members" | paste -sd, -)
		curl -sSf "http://${endpoints%%,*}/v3/kv/put" -o "$temp/put" \
			-d "{\"key\":\"$(printf read0000 | base64)\",\"value\":\"$(printf %s "$value" | base64 | tr -d '\n')\"}"
		for kind in ${KINDS:-puts reads serializable-reads}; do
			for _ in $(seq "$rounds"); do etcd_round "$kind"; done
			print_row "$kind" "$members"
		done
		stop_server
	done
}

# etcd_round KIND uses the variables of compare_etcd.
etcd_round() {
	local load space=1 rate
	case $1 in
	puts) load=(put --val-size "$valsize" --key-size 8 --key-space-size 1000) space=1000 ;;
	reads) load=(range read0000 --consistency l) ;;
	serializable-reads) load=(range read0000 --consistency s) ;;
	*) fail "unknown kind $1; allowed in KINDS: puts, reads, serializable-reads" ;;
	esac
	local shared=(--endpoints "$endpoints" --clients "$clients" --conns $((conns * members)))
	timed theirs "$benchmark" "${shared[@]}" "${load[@]}" --total "$total"
	CHECKS=${CHECKS:-revisions} bench "bench-$1" "${shared[@]}" --duration 10m --total "$total" --key-size 8 --key-space-size $space
	rate=$(number Requests/sec "$temp/theirs")
	add_round "$rate" "$total"
}
