#!/bin/sh
# Succeeds if the member in the current directory answers. At the first start of a cluster with replicas, its Sentinel must also be able
# to replace the primary.
#   ready.sh HOST PORT SENTINEL-PORT NUMBER-OF-MEMBERS
redis-cli -h "$1" -p "$2" ping | grep -q PONG || exit 1
if [ "$4" = 1 ] || [ -e guarded ]; then exit 0; fi
redis-cli -h "$1" -p "$3" sentinel ckquorum store | grep -q '^OK' &&
	redis-cli -h "$1" -p "$3" sentinel replicas store | grep -qx ok &&
	touch guarded
