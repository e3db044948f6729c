# Creates the data folders of ZooKeeper and Mesos, and empties those of the $databases, which are words of UNIT:FOLDER.
: "${zookeeperUnit?}" "${zookeeperRoot?}" "${mesosUnit?}" "${databases?}" "${aside?}" "${moveAsideScript?}"
set -eu
umask 022
. ../../../base/shell/switch-user.sh
. ../../../cluster/dcos/scripts/mesos-folder.sh
makeFolder() { asOwner "$1" "$2"; $as mkdir -p -m "$3" "$2"; }
moveAside() {
  [ -d "$2" ] || return 0
  case $(systemctl show -p ActiveState "$1") in *=inactive | *=failed) ;; *) refuse "$1 is not stopped" ;; esac
  # An older DC/OS may lack the unit, and so its user.
  asOwner "$1" "$2" root '' or-writer
  $as env folder="$2" aside="$aside" /bin/sh -c "$moveAsideScript" dcosctl
}
# ZooKeeper holds secrets, and its restored folders take their mode from this one. DC/OS has used 700 since 1.12.3.
makeFolder "$zookeeperUnit" "$zookeeperRoot" 700
makeFolder "$mesosUnit" "$(mesosFolder master)" 755
for database in $databases; do moveAside "${database%%:*}" "${database#*:}"; done
sync
echo 'the folders are ready'
