# shellcheck shell=bash disable=SC2154
# The comparison with redis-benchmark, without pipelining. REDIS_PORT (16379) is the port of the server that it starts.
#
# Both tools read the same number of keys, all of which exist. redis-benchmark can't run for a given time, so it sends as many requests as
# Whitewater just has.

compare_redis_benchmark() {
	local port=${REDIS_PORT:-16379} rate
	local peer=(redis-benchmark -h 127.0.0.1 -p "$port" -c "$connections" -r "$keys" -d "$valsize" --csv)
	start_server redis-server --bind 127.0.0.1 --port "$port" --dir "$temp" --save ''
	await_server 'Ready to accept'
	"${peer[@]}" -t set -n $((50 * keys)) >/dev/null # it draws keys at random, and this many draws miss none
	print_head redis-benchmark "Reads of $keys keys from Redis: $connections connections, $seconds s."
	for _ in $(seq "$rounds"); do
		bench_reads $'api: redis\ndelete: DEL {key}' "127.0.0.1:$port"
		timed theirs "${peer[@]}" -t get -n "$our_requests"
		rate=$(number '"GET"' "$temp/theirs")
		add_round "$rate" "$our_requests"
	done
	print_row reads 1
	stop_server
}
