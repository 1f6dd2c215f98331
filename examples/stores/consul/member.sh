#!/bin/sh
# Runs the installed Consul. From 1.14 on, each opens port 8503 unless told not to; older ones refuse that setting.
set -e
version=$(consul version)
case $version in
"Consul v1."[0-9].* | "Consul v1.1"[0-3].*) ;;
*) set -- "$@" -hcl 'ports { grpc_tls = -1 }' ;;
esac
exec consul "$@"
