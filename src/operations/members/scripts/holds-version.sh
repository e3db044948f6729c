# Exits with 0 if the installation holds this version, and with 1 if not.
: "${home?}" "${version?}"
. ./program-names.sh
hasJarOf "$home" "$version"
