#!/bin/sh
# Runs one member in the current directory: a Redis server, and a Sentinel, which replaces the primary if it is gone.
#   member.sh NUMBER HOST PORT, with the host and port of the first member
if [ ! -e started ]; then
	[ "$1" = 1 ] || echo "replicaof $2 $3" >> redis.conf
	touch started
fi
redis-server ./sentinel.conf --sentinel --logfile sentinel.log &
exec redis-server ./redis.conf
