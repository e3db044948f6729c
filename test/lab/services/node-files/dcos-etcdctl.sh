#!/bin/bash
# Simulated: `backup FILE`, of a snapshot with nothing in it, but with the digest that etcd appends (dcos/dcos packages/etcd/extra).
# And `diagnostic`, for which every master is a healthy member.
set -eu
[ ! -e /etc/lab/databases ] || exec /opt/mesosphere/active/etcd/dcos-etcdctl-on-etcd "$@"
if [ "${1:-}" = diagnostic ]; then
    echo "http://$(cat /etc/lab/address):2379 is healthy: simulated by the dcosctl lab"
    echo "members: $(jq -c '{members: [.masters[] | {name: ("etcd-" + .address)}]}' /etc/lab/node.json)"
    exit
fi
[ "${1:-}" = backup ] && [ $# -eq 2 ] || { echo 'simulated by the dcosctl lab: usage: dcos-etcdctl backup FILE' >&2; exit 2; }
[ -e "$2" ] && { echo "$2 is there already" >&2; exit 2; }
echo "taking a snapshot (simulated by the dcosctl lab)"
folder=$(mktemp -d)
# The original's child tries to connect for ever. If the original is killed, its temporary folder stays.
(until getent hosts master.dcos.thisdcos.directory >/dev/null && [ ! -e /var/lib/lab/faults/etcd-export-hangs ]; do sleep 1; done)
head -c 8192 /dev/zero >"$folder/pages"
digest=$(sha256sum <"$folder/pages" | cut -c1-64 | sed 's/../\\x&/g')
{ cat "$folder/pages"; printf '%b' "$digest"; } >"$folder/etcd_snapshot.db"
tar -czf "$2" -C "$folder" etcd_snapshot.db
echo "wrote $2"
rm -rf "$folder"
