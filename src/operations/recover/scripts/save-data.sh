# Saves the output of each script that is not empty, in the folder $saved. A file that is there already stays.
: "${saved?}" "${zookeeperScript?}" "${logsScript?}" "${etcdScript?}"
set -eu
umask 077
. ../../../base/shell/root-only.sh
rootsFolder "$saved"
save() {
  [ -n "$2" ] && [ ! -e "$saved/$1" ] || return 0
  /bin/sh -c "$2" dcosctl </dev/null >"$saved/$1.new"
  sync
  mv "$saved/$1.new" "$saved/$1"
}
save replicated-logs.tar "$logsScript"
save etcd.db "$etcdScript"
save zookeeper.tar "$zookeeperScript"
sync
echo "saved in $saved"
