#!/bin/bash
# Starts the real CockroachDB with the flags that open DC/OS gives it (dcos/dcos packages/cockroach/extra).
set -e
address=$(/opt/mesosphere/bin/detect_ip)
run=/run/dcos/cockroach
# This release ends unless it can write to its working folder.
cd $run
# It looks at five ranges a second instead of one, so that a new member gets its copies sooner.
export COCKROACH_SCAN_MAX_IDLE_TIME=200ms
[ "${1:-}" = --without-join ] || join=--join=$(cat $run/nodes)
exec /opt/mesosphere/active/cockroach/bin/cockroach start --insecure --store=/var/lib/dcos/cockroach --cache=100MiB \
    "--listen-addr=$address:26257" "--advertise-addr=$address" --http-addr=127.0.0.1:8090 \
    --logtostderr --log-dir= --pid-file=$run/cockroach.pid ${join:+"$join"}
