#!/bin/sh
# Succeeds if the member in the current directory answers. At its first start, its Sentinel must also be able to replace the primary.
#   ready.sh HOST PORT SENTINEL-PORT
redis-cli -h "$1" -p "$2" ping | grep -q PONG || exit 1
[ -e guarded ] && exit 0
redis-cli -h "$1" -p "$3" sentinel ckquorum store | grep -q '^OK' &&
	redis-cli -h "$1" -p "$3" sentinel replicas store | grep -qx ok &&
	touch guarded
