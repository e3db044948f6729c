# Restarts those of these units that run. It does not wait: the start of Calico's plugin can take minutes, and systemd
# repeats it until it works.
. ../../../../base/shell/common.sh
for unit; do
  case $(systemctl show -p ActiveState "$unit") in
    *=active | *=activating) must systemctl restart --no-block "$unit" || exit 1 ;;
  esac
done
