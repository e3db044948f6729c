# Prints the unit's state, and whether the folder with the copy of its data exists.
: "${unit?}" "${root?}" "${folder?}"
. ../../../base/shell/switch-user.sh
asOwner "$unit" "$root"
state=$(systemctl is-active "$unit") || :
! $as test -d "$folder" || copied=copied
echo "$state ${copied-}"
