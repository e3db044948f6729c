#!/bin/bash
# Simulated: `backup FILE`, of a snapshot that a new etcd 3.4.9 without keys has written (dcos/dcos packages/etcd/extra).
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
base64 -d <<'END' | gzip -d >"$folder/etcd_snapshot.db"
H4sIAAAAAAACA+3aT2vTYBwH8KTtqo6hgih4mjzetLT5nyUnQS+CBx3MKaIjNo+0+qQZSToQ8TC8i+LB6w6+BQ+CJ/EgHr2IAw9jIEzoG/CiT8xjbAKagroN
9/2U9Mmvz/P0edqevg+VpExDtKP1mVEtvTmc1TWp6KswJep9ot3ceGM6z5bWJAAAAAAAAADYdeQ/zP9N0b56+uGU8tFfxTcKAAAAAAAAsPvU8nY6Pw9Y41ea
70+I+rk4Hzgn6hG/Doz1N+ViPStn/ws4K+qr/Kk+1s/k4vuvivEvRK3yTR0a679Yy9ZPa495UVD1Ybxh0vv1GDm/T884Zvi1X8yZpyv9uB8ORLf8/bWQ0XiS
BRdiGlUO7LJhnNBo0s0dFL+EmHaZr8C3p7eNtnKH3q1ajFEvplWDAhrc/O3GiztKr3ThOepQxeyammoZlmP490jfJ66qaLZlmbZt6I6uObZp6HaLLFMaLcxf
iIl7jfSSZNntdFjY9VgvjBNX0+cUcr1FBl5AiUt8essbsoS0SJf16SApzVM1u63wh8rn2Q6feF/sfymiQbhC/eqPm3hVYwAAAAAAAP5H9X+Y/3/UVin/ny/l
/xti/GNRf5KL+X9qD+X/zA6G+0vbEO4R2gEAAAAAALZdI49RjTz/n5GK+X2xdB7ASv0PpJ95fcKA+3fSa2HYpGESAAAAAAAAYO/Zet+efndl8eix+qMnL992
bm8OTh5pPvzivN7YOv15dv34N8dEMXUgUAAA
END
tar -czf "$2" -C "$folder" etcd_snapshot.db
echo "wrote $2"
rm -rf "$folder"
