# Moves all in the folder to its subfolder $aside/old. The folder itself stays, since it may be a mount point.
: "${folder?}" "${aside?}"
set -eu
umask 077
cd "$folder"
for each in * .[!.]*; do
  case $each in .dcosctl-*) continue ;; esac
  [ -e "$each" ] || [ -L "$each" ] || continue
  mkdir -p "$aside/old"
  mv -T --backup=numbered -- "$each" "$aside/old/$each"
done
