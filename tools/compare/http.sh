# shellcheck shell=bash disable=SC2154
# The comparisons with wrk and vegeta, on internal/dev/mapserver. VEGETA names a vegeta that is already built.
#
# All tools read values that exist. The peers read a single key, because wrk would need a script for more, which slows it down. wrk
# gets Whitewater's headers and a key that is as long as Whitewater's, so that the server has the same work for both.

http_target='api: http
read: GET /kv/{key}
write: PUT /kv/{key} {value}
delete: DELETE /kv/{key}'

compare_wrk() {
	local rate requests
	start_mapserver
	print_head wrk "Reads from a map behind Go's net/http: $connections connections, $seconds s."
	for _ in $(seq "$rounds"); do
		timed theirs wrk -t 1 -c "$connections" -d "${seconds}s" -H 'User-Agent: whitewater' -H 'Accept-Encoding: identity' "$url"
		! grep -qE 'Non-2xx|Socket errors' "$temp/theirs" || fail "wrk has had errors" "$temp/theirs"
		bench_reads "$http_target" "$address"
		rate=$(number Requests/sec "$temp/theirs")
		requests=$(awk '/requests in/ { print $1 }' "$temp/theirs")
		add_round "$rate" "$requests"
	done
	print_row reads 1
	stop_server
}

compare_vegeta() {
	local version=v12.12.0 vegeta=${VEGETA:-$temp/vegeta} rate requests
	[ -n "${VEGETA:-}" ] || build_peer github.com/tsenart/vegeta/v12 $version "$vegeta"
	start_mapserver
	echo "GET $url" >"$temp/targets"
	print_head vegeta "Reads from a map behind Go's net/http: $connections connections, $seconds s. vegeta's figures don't include its report."
	for _ in $(seq "$rounds"); do
		timed theirs "$vegeta" attack -targets "$temp/targets" -rate 0 -workers "$connections" -max-workers "$connections" -duration "${seconds}s"
		"$vegeta" report -type json "$temp/theirs" >"$temp/report"
		grep -q '"success":1,' "$temp/report" || fail "vegeta has had errors" "$temp/report"
		bench_reads "$http_target" "$address"
		rate=$(number '"throughput"' "$temp/report")
		requests=$(number '"requests"' "$temp/report")
		add_round "$rate" "$requests"
	done
	print_row reads 1
	stop_server
}

# start_mapserver sets $address, and the $url of a key that has a value.
start_mapserver() {
	(cd "$root" && go build -o "$temp/mapserver" ./internal/dev/mapserver)
	start_server "$temp/mapserver" 127.0.0.1:0
	await_server :
	address=$(cat "$temp/server")
	url=http://$address/kv/peer000000000000000000000000000
	curl -sSf -X PUT --data-binary "$value" "$url"
}
