# Measures the disks of an ensemble's member. Prints `full` if one has no room left, or the one of $lockFolder.
: "${dataDir?}" "${dataLogDir?}" "${lockFolder?}" "${seconds?}"
. ../../../base/shell/priority.sh
. ../../../cluster/dcos/scripts/node-state.sh
. ./usage.sh
export LC_ALL=C
now=$(date +%s)
lowerPriority

printf 'disk\t%s\n' "$(disk /)"
set -- "$dataDir"
[ "$dataLogDir" -ef "$dataDir" ] || set -- "$dataDir" "$dataLogDir"
for each; do folder 'ZooKeeper' "$each/version-2/"; done
for each; do besideZookeeper "$each/"; done
folder 'logs' /var/log

[ -z "$(fullDisks "$@" "$lockFolder" "${lockFolder%/*}")" ] || echo full
echo end
