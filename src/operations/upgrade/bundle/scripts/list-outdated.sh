# Prints the entry files in genconf/serve, such as dcos_install.sh, that differ from those of the bundle with this name.
: "${genconf?}" "${bundle?}"
. ./genconf.sh
findOutdated "$bundles/$bundle"
