# This script starts Redis, and crashes it with the DEBUG command that its argument names.
redis-server --port 0 --unixsocket socket --save '' --enable-debug-command yes --crash-memcheck-enabled no --loglevel warning >log 2>&1 &
until redis-cli -s socket PING >/dev/null 2>&1; do
	kill -0 $! || break
	sleep 0.05
done
redis-cli -s socket DEBUG "$1" >/dev/null 2>&1
kill $! 2>/dev/null
wait
sed -n '/BUG REPORT START/,$p' log
