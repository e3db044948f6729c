#!/bin/bash
# Simulated dcos-etcdctl on the real etcd. Commands, order and defects: dcos/dcos packages/etcd/extra/etcdctl/dcos_etcdctl.py.
set -eu
address=$(/opt/mesosphere/bin/detect_ip)
home=/var/lib/dcos/etcd
masters=$(jq -r '.masters[].address' /etc/lab/node.json)
usage() { echo "dcos-etcdctl (simulated): $*" >&2; exit 2; }

# All that etcdctl says goes to stdout, on success within one line of ours. It gets no environment.
run() { # host, words
    local host=$1 said code=0
    shift
    said=$(env -i /opt/mesosphere/bin/etcdctl "--endpoints=http://$host:2379" "$@" 2>&1) || code=$?
    if [ $code -ne 0 ]; then echo "$said"; exit $code; fi
    printf 'ran %s: %s\n\n' "$*" "$said"
}

# The original connects to a name of all masters, and tries for ever.
wait_for_any_master() {
    local master
    for (( ; ; )); do
        if /opt/mesosphere/bin/getent hosts master.dcos.thisdcos.directory >/dev/null && [ ! -e /var/lib/lab/faults/etcd-export-hangs ]; then
            for master in $address $masters; do
                if curl -so /dev/null -m 2 "http://$master:2379/version"; then echo "$master"; return; fi
            done
        fi
        sleep 1
    done
}

# Mesos-DNS names the masters that run Mesos, and none while nobody leads.
masters_in_dns() {
    local master
    for master in $masters; do
        case $(curl -so /dev/null -m 2 -w '%{http_code}' "http://$master:5050/redirect") in 000 | 503) ;; *) echo "$master" ;; esac
    done
}

case "${1:-}" in
    diagnostic)
        run "$address" endpoint health
        run "$address" member list -w json ;;
    backup)
        [ $# -eq 2 ] && [ ! -e "$2" ] && [ -d "$(dirname "$2")" ] || usage 'backup wants a new file in a folder that exists'
        echo "taking a snapshot into $2"
        folder=$(mktemp -d)
        run "$(wait_for_any_master)" snapshot save "$folder/etcd_snapshot.db"
        tar -czf "$2" -C "$folder" etcd_snapshot.db
        rm -rf "$folder" ;;
    restore)
        [ $# -eq 2 ] && [ -f "$2" ] || usage 'restore wants a file'
        # Before it has looked at the archive, and whether or not etcd runs.
        rm -rf $home/default.etcd
        folder=$(mktemp -d)
        trap 'rm -rf "$folder"' EXIT
        tar -xzf "$2" -C "$folder" || exit 1
        members=$(masters_in_dns | sed 's,.*,etcd-&=https://&:2380,' | paste -sd ,)
        [ -n "$members" ] || { echo 'Mesos-DNS knows no master.mesos' >&2; exit 1; }
        run "$address" snapshot restore "$folder/etcd_snapshot.db" --name "etcd-$address" --data-dir $home/default.etcd \
            --initial-cluster "$members" --initial-advertise-peer-urls "https://$address:2380" --initial-cluster-token etcd-dcos
        printf %s "$members" >$home/initial-nodes
        printf new >$home/initial-state
        chown -R dcos_etcd:dcos_etcd $home/default.etcd $home/initial-nodes
        echo 'the data of this member is restored' ;;
    *) usage 'the commands are backup, restore and diagnostic' ;;
esac
