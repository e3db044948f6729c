#!/bin/bash
# Starts the real etcd with the flags that open DC/OS gives it (dcos/dcos packages/etcd/extra/systemd).
set -e
address=$(/opt/mesosphere/bin/detect_ip)
home=/var/lib/dcos/etcd
members=$(cat $home/initial-nodes)
state=$(cat $home/initial-state)
peers=https://$address:2380
clients=http://$address:2379,http://localhost:2379
exec /opt/mesosphere/active/etcd/bin/etcd --name "etcd-$address" --data-dir $home/default.etcd/ --enable-v2=true \
    --initial-cluster "$members" --initial-cluster-state "$state" --initial-cluster-token etcd-dcos \
    --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --auto-tls --peer-auto-tls \
    --listen-client-urls "$clients" --advertise-client-urls "$clients"
