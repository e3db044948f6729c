#!/bin/bash
# Stands for the programs etcd and etcdctl, which are too large for the lab's packages.
program=/opt/lab/etcd/${0##*/}
[ -e "$program" ] || { echo 'this lab has no etcd: start it with --databases' >&2; exit 1; }
exec "$program" "$@"
