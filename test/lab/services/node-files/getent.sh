#!/bin/bash
# Simulates the one name of dcos-net's DNS that dcos-etcdctl needs. The lab has no DNS server.
[ "${2:-}" = master.dcos.thisdcos.directory ] || exec /usr/bin/getent "$@"
[ ! -e /var/lib/lab/faults/no-cluster-dns ] || exit 2
[ ! -e /etc/lab/databases ] || systemctl is-active --quiet dcos-net || exit 2
echo "$(cat /etc/lab/address) $2"
