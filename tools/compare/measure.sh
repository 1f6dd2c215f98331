# shellcheck shell=bash disable=SC2154
# What all comparisons of compare-benchmark.sh share: running servers, timing generators, and printing tables.

# fail MESSAGE [FILE...] exits, and shows the ends of the files.
fail() {
	echo "compare-benchmark: $1" >&2
	shift
	[ $# = 0 ] || tail -n 20 "$@" >&2
	exit 1
}

# need PEER PROGRAM PACKAGE fails unless the program is installed.
need() {
	command -v "$2" >/dev/null || fail "the comparison with $1 needs $2 (in Debian's package $3); install it, or leave $1 out of PEERS"
}

# build_peer PACKAGE VERSION FILE builds a Go program from the module proxy.
build_peer() {
	local module
	module=$(mktemp -d "$temp/module.XXXXXX")
	(cd "$module" && go mod init peer && go get "$1@$2" && go build -o "$3" "$1") >"$temp/build.log" 2>&1 ||
		fail "can't build $1@$2" "$temp/build.log"
}

# choose_cores sets the commands that run a server and a generator on their cores, and describes them in $placement.
choose_cores() {
	on_server_core=(env) on_generator_core=(env) placement="$(getconf _NPROCESSORS_ONLN) shared processors"
	if [ "${PIN:-}" = no ] || ! command -v taskset >/dev/null; then return; fi
	local allowed first last
	allowed=$(taskset -cp $$ | sed 's/.*: //') # such as 0,1 or 2-7
	first=${allowed%%[,-]*} last=${allowed##*[,-]}
	if [ "$first" = "$last" ]; then return; fi
	on_server_core=(taskset -c "$first") on_generator_core=(taskset -c "$last") placement="one core each for the server and the generator"
}

# start_server COMMAND... starts one in the background. Its output goes to $temp/server and $temp/server.err.
start_server() {
	: >"$temp/server"
	"${on_server_core[@]}" "$@" >"$temp/server" 2>"$temp/server.err" &
	server=$!
}

# await_server PATTERN waits until the server has printed that.
await_server() {
	until grep -q "$1" "$temp/server"; do
		kill -0 "$server" 2>/dev/null || fail "the server has ended" "$temp/server" "$temp/server.err"
		sleep 0.1
	done
}

stop_server() {
	if [ -n "${server:-}" ]; then kill "$server" 2>/dev/null && wait "$server" || true; fi
	server=
}

# timed SIDE COMMAND... runs a generator. Its output goes to $temp/SIDE, and its wall-clock, user, and system seconds to $temp/SIDE.time.
# $temp/SIDE.peak gets its peak memory in KiB, or 0 without GNU time.
timed() {
	local out=$temp/$1 TIMEFORMAT='%R %U %S' meter=(env)
	shift
	echo 0 >"$out.peak"
	if /usr/bin/time --version >/dev/null 2>&1; then meter=(/usr/bin/time -f %M -o "$out.peak"); fi
	{ time "${meter[@]}" "${on_generator_core[@]}" "$@" >"$out" 2>"$out.err"; } 2>"$out.time" || fail "exit $? of: $*" "$out" "$out.err"
}

# number NAME FILE prints the number that follows the first occurrence of a name.
number() {
	grep -oE "$1[\":,[:space:]]*[0-9]+(\.[0-9]+)?(e[+-]?[0-9]+)?" "$2" | sed -n 1p | grep -oE '[0-9][0-9.e+-]*$' || fail "no $1 in the output" "$2"
}

# bench SCENARIO FLAG... is a turn of Whitewater in a closed loop. It sets $our_rate, $our_requests, $load_start, and $load_end.
bench() {
	rm -rf "$temp/runs"
	timed ours "$whitewater" bench "$@" ${CHECKS:+--checks "$CHECKS"} --allow-writes --rate 0 --warmup 0s --val-size "$valsize" \
		--no-claims --no-github --store "$temp/runs" -q -o json
	our_rate=$(number '"per_second"' "$temp/ours")
	our_requests=$(number '"operations"' "$temp/ours")
	grep '^{"type":"meta"' "$temp/runs/latest/events.jsonl" | tail -n 1 >"$temp/meta"
	load_start=$(number '"load_start"' "$temp/meta")
	load_end=$(number '"load_end"' "$temp/meta")
}

# bench_reads TARGET-LINES ENDPOINT is a turn of Whitewater that reads $keys keys from a store with a target file.
bench_reads() {
	printf 'version: 1\n%s\n' "$1" >"$temp/target.yaml"
	bench bench-reads --target "$temp/target.yaml" --endpoints "$2" --clients "$connections" --key-space-size "$keys" --duration "${seconds}s"
}

# add_round RATE REQUESTS takes the peer's figures, after a turn of each side.
add_round() {
	echo "$1 $2 $(cat "$temp/theirs.time" "$temp/theirs.peak" | xargs)" \
		"$our_rate $our_requests $(cat "$temp/ours.time" "$temp/ours.peak" | xargs) $load_start $load_end" >>"$temp/rounds"
}

# print_head PEER DESCRIPTION
print_head() {
	printf '\n### %s\n\n%s\n\n' "$1" "$2"
	echo "| load | members | $1 op/s | Whitewater op/s | ratio | $1 op/CPU s | Whitewater op/CPU s | ratio | $1 MiB | Whitewater MiB | after the load |"
	echo "|---|--:|--:|--:|---|--:|--:|---|--:|--:|--:|"
}

# print_row LOAD MEMBERS sums up the rounds since the last row. Memory is the highest peak, and the other single figures are medians.
print_row() {
	awk -v load="$1" -v members="$2" '
		function sort(values,   i, j, x) {
			for (i = 2; i <= NR; i++)
				for (j = i; j > 1 && values[j - 1] > values[j]; j--) { x = values[j]; values[j] = values[j - 1]; values[j - 1] = x }
		}
		function median(values) { sort(values); return (values[int((NR + 1) / 2)] + values[int(NR / 2) + 1]) / 2 }
		function spread(values) { sort(values); return sprintf("%.2f / **%.2f** / %.2f", values[1], median(values), values[NR]) }
		function mib(kib) { sort(kib); return kib[NR] ? sprintf("%.0f", kib[NR] / 1024) : "?" }
		function per_cpu(requests, seconds) { return requests / (seconds > 0 ? seconds : 0.001) }
		{
			their_rate[NR] = $1; their_work[NR] = per_cpu($2, $4 + $5); their_peak[NR] = $6
			our_rate[NR] = $7; our_work[NR] = per_cpu($8, $10 + $11); our_peak[NR] = $12
			rate_ratio[NR] = our_rate[NR] / their_rate[NR]; work_ratio[NR] = our_work[NR] / their_work[NR]
			after[NR] = ($9 * 1e9 - $14) / ($14 - $13)
		}
		END {
			printf "| %s | %d | %.0f | %.0f | %s ", load, members, median(their_rate), median(our_rate), spread(rate_ratio)
			printf "| %.0f | %.0f | %s ", median(their_work), median(our_work), spread(work_ratio)
			printf "| %s | %s | %.2f |\n", mib(their_peak), mib(our_peak), median(after)
		}' "$temp/rounds"
	rm "$temp/rounds"
}

# The load on HTTP and Redis servers: DURATION is the seconds of a turn, and CLIENTS the number of connections.
seconds=${DURATION:-6} connections=${CLIENTS:-50} keys=100
value=$(head -c "$valsize" /dev/zero | tr '\0' x)
