# Repairs an interrupted installation by finishing the remaining moves. If nothing was moved yet, it reruns the upgrade
# script (pkgpanda starts over) without its checks, which would fail while the services are stopped.
: "${base?}" "${role?}" "${scriptUrl?}" "${shownScriptUrl?}" "${sha256?}" "${startServicesScript?}"
. ../../../cluster/dcos/scripts/interrupted-swap.sh
. ../../../cluster/dcos/scripts/node-upgrade-script.sh
if isTorn && ! isUnmoved; then
  finishSwap && /bin/sh -c "$startServicesScript"
  exit
fi
runUpgrade --skip-checks
