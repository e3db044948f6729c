# Restarts the first of $units that is running. One that isn't stays down, because a restore may have stopped it on
# purpose. The first start may fail, because DC/OS services wait for each other by failing.
: "${units?}"
for unit in $units; do
  case $(systemctl show -p ActiveState "$unit") in *=active | *=activating) systemctl restart "$unit"; exit 0 ;; esac
done
echo 'it is stopped, and does not hang'
exit 1
