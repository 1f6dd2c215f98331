#!/usr/bin/env bash
# Runs a command, and prints the resident memory of its own process (not that of the members that it starts): once a minute, and
# the peak at the end. Linux only. See docs/MEASUREMENTS.md.
set -uo pipefail

[ $# -gt 0 ] || { echo "usage: $0 whitewater run ..." >&2; exit 2; }
"$@" &
pid=$! peak=0 next=60
trap 'kill "$pid"' INT TERM
# A process that has ended has no such lines.
while sizes=$(awk '/^Vm(HWM|RSS):/ { printf "%d ", $2 / 1024 }' "/proc/$pid/status" 2>/dev/null) && [ -n "$sizes" ]; do
	read -r peak now <<<"$sizes"
	if [ "$SECONDS" -ge "$next" ]; then
		echo "memory after $((next / 60)) min: $now MiB" >&2
		next=$((next + 60))
	fi
	sleep 0.25
done
wait "$pid"
code=$?
echo "peak memory: $peak MiB" >&2
exit "$code"
