# Upgrades a node with DC/OS' own script.
: "${base?}" "${role?}" "${scriptUrl?}" "${shownScriptUrl?}" "${sha256?}"
. ../../../cluster/dcos/scripts/node-upgrade-script.sh
# shellcheck disable=SC2119 # It gets no options.
runUpgrade
