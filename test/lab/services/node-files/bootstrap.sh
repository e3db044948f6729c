#!/bin/bash
# Simulated: what DC/OS' units do before they start. It fails until what a unit needs is there, and systemd tries again:
# `ping leader.mesos`, `ping ready.spartan`, `bootstrap UNIT` and a socket of telegraf (dcos/dcos packages/*/extra/*.service).
address=$(/opt/mesosphere/bin/detect_ip)
fail() { echo "$*" >&2; exit 1; }
masters() { sed -n '/"masters"/,/]/s/.*"address": "\(.*\)".*/\1/p' /etc/lab/node.json; }
in_zookeeper() { /opt/lab/bin/node /opt/lab/repo/test/lab/services/prestart.ts "$@"; }

# The bash of the profile coreos has no /dev/tcp. ncat is slow to start, so other nodes do without it.
ask_zookeeper() {
    timeout 2 bash -c 'if exec 3<>"/dev/tcp/$0/2181"; then printf srvr >&3 && cat <&3
        elif grep -qs ID=coreos /etc/os-release; then printf srvr | ncat "$0" 2181; fi' "$1"
} 2>/dev/null

zookeeper_serves() { [[ "$(ask_zookeeper "$1")" == *'Mode: '* ]]; }

need_zookeeper() {
    zookeeper_serves "$address" || fail "ZooKeeper on $address neither leads nor follows"
    for _ in {1..30}; do
        [ -e /var/lib/lab/first-boot/pending ] || return 0
        sleep 0.1
    done
    fail 'the first boot of the lab has not filled ZooKeeper yet'
}

# It waits a moment for a dcos-net that is about to run, so that no start takes one more round.
need_dcos_net() {
    for _ in {1..10}; do
        case $(systemctl is-active dcos-net) in active) return 0 ;; activating) sleep 0.3 ;; *) break ;; esac
    done
    fail 'ping: ready.spartan: Name or service not known'
}

# Mesos-DNS knows leader.mesos while a master leads. Masters that know a leader say so, whoever they are.
need_mesos_leader() {
    local master status
    for master in $(masters); do
        status=$(curl -so /dev/null -m 2 -w '%{http_code}' "http://$master:5050/redirect")
        case $status in 000 | 503) ;; *) return 0 ;; esac
    done
    fail 'ping: leader.mesos: Name or service not known'
}

# Makes the lab's programs and the names zk-N.zk follow the installed list of masters. Without a static list, a file
# stands for the load balancer and for the storage that Exhibitors share.
follow_masters() {
    local file=/opt/mesosphere/etc/master_list list number=0 master
    [ -e $file ] || file=/etc/lab/load-balancer
    [ -e $file ] && read -r list <$file && [ "$list" != "${followed-}" ] || return 0
    followed=$list
    [ "$(masters | tr -d '\n')" != "${list//[!0-9.]/}" ] || return 0
    jq --argjson list "$list" '.masters |= [to_entries[] | .value.address = $list[.key] | .value]' \
        /etc/lab/node.json >/etc/lab/node.json.$$ && mv /etc/lab/node.json.$$ /etc/lab/node.json
    {
        sed '/ zk-.*\.zk$/d' /etc/hosts
        for master in $(masters); do echo "$master zk-$((++number)).zk"; done
    } >/etc/hosts.$$ && mv /etc/hosts.$$ /etc/hosts
}

take_cluster_id() {
    if [ -e /etc/mesosphere/roles/master ]; then
        need_zookeeper
        in_zookeeper cluster-id "$address"
        return
    fi
    for master in $(masters); do
        if zookeeper_serves "$master"; then in_zookeeper cluster-id "$master"; return; fi
    done
    fail 'no ZooKeeper serves'
}

case "$1" in
    # As start_exhibitor.py and set_exhibitor_file_permissions.py do.
    dcos-exhibitor)
        follow_masters
        masters | grep -qxF "$address" || fail "$address is not in the list of masters"
        for store in /var/lib/dcos/exhibitor-tls-artifacts/*.jks; do
            if [ -e "$store" ]; then chown root:dcos_exhibitor "$store" && chmod 640 "$store"; fi
        done ;;
    zookeeper-listens) until : <"/dev/tcp/$address/2181" || { grep -qs ID=coreos /etc/os-release && ncat -z "$address" 2181; }; do sleep 1; done 2>/dev/null ;;
    dcos-net) follow_masters; take_cluster_id ;;
    # The real one looks every two minutes.
    # It waits on an empty pipe: a `sleep` would be a new process each time, which tests take for a leftover.
    # The pipe is that of a helper which it starts by its bare name, as Erlang does.
    run-dcos-net) coproc { exec "$2" -c 'read -r'; }; while :; do read -rt 5 -u "${COPROC[0]}" || follow_masters; done ;;
    dcos-mesos-master) need_zookeeper; need_dcos_net ;;
    dcos-marathon | dcos-metronome) need_mesos_leader; need_zookeeper; need_dcos_net ;;
    dcos-mesos-slave) need_mesos_leader; need_dcos_net ;;
    dcos-etcd | dcos-cockroach) need_zookeeper; in_zookeeper "$1" "$address" ;;
    dcos-bouncer) need_zookeeper ;;
    dcos-adminrouter)
        take_cluster_id || exit
        [ -e /run/dcos-bouncer/serving ] || fail 'the IAM on this master does not answer'
        need_mesos_leader; need_dcos_net ;;
    *) fail "the simulated bootstrap does not know $1" ;;
esac
