# Runs a script with the same arguments as root, or if somebody else can write to the folder, as that user. A link there
# could lead root anywhere.
: "${script?}" "${folder?}"
. ../../../base/shell/switch-user.sh
theirs=$(foreign "$folder")
as=''
[ -z "$theirs" ] || asWriter "$theirs"
exec $as /bin/sh -c "$script" dcosctl "$@"
