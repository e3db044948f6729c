# Gives an agent the cluster's id, and restarts those of the units that run.
: "${clusterIdFile?}" "${clusterId?}" "${run?}" "${units?}"
set -eu
umask 022
. ./cluster-id.sh
writeClusterId "$clusterId" "$run"
for unit in $units; do
  if systemctl is-active "$unit" >/dev/null 2>&1; then must systemctl restart --no-block "$unit"; fi
done
echo 'it has the old cluster id'
