# Runs $editScript on zoo.cfg, as the user who can write to its folder.
: "${config?}" "${editScript?}"
. ../../../base/shell/switch-user.sh
file=$(readlink -e "$config") || refuse "there is no $config"
as='' theirs=$(foreign "${config%/*}" "${file%/*}")
[ -z "$theirs" ] || asWriter "$theirs"
$as /bin/sh -c "$editScript" dcosctl "$file" "${config%/*}"
