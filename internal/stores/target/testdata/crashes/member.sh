# This member serves with the command in its arguments, and runs $PROGRAM when the file $TRIGGER appears. With AFTERWARDS=exit, it ends
# when the program does.
ulimit -c 0
run() {
	[ "$AFTERWARDS" != exit ] || eval "exec $PROGRAM"
	eval "$PROGRAM"
	: >"$TRIGGER.done"
	exec sleep 600
}
[ ! -e "$TRIGGER" ] || run
trap run TERM
"$@" &
until [ -e "$TRIGGER" ]; do
	sleep 0.02 &
	wait $!
done
run
