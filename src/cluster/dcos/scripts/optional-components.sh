# Prints whether a master has Metronome, and the data and backup programs of IAM and etcd.
has() { name=$1; shift; if "$@" >/dev/null 2>&1; then echo "$name=yes"; else echo "$name=no"; fi; }
has metronome systemctl cat dcos-metronome.service
has iam-program test -x /opt/mesosphere/bin/iam-database-backup
has iam-data test -d /var/lib/dcos/cockroach
has etcd-program test -x /opt/mesosphere/bin/dcos-etcdctl
has etcd-data test -d /var/lib/dcos/etcd
