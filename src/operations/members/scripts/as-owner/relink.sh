# Points the links in the folder $1 that lead into $old to $new. Each link is replaced at once.
: "${old?}" "${new?}"
set -eu
for link in "$1"/* "$1"/.[!.]*; do
  [ "$(readlink "$link")" = "$old/${link##*/}" ] || continue
  ln -sfT "$new/${link##*/}" "$1/.dcosctl-relink"
  mv -fT "$1/.dcosctl-relink" "$link"
done
