# Prints a tar with the runtime's description of a container, and those of its files that the arguments name.
# What can't be read is listed in ./dcosctl-unreadable. It fails if the runtime does not answer.
: "${runtime?}" "${container?}"
set -eu
. ../../../cluster/ensemble/container/scripts/files.sh
umask 077
folder=$(mktemp -d /run/dcosctl.XXXXXXXX)
trap 'rm -rf -- "$folder"' EXIT
trap 'exit 143' HUP INT TERM PIPE
if ! said=$("$runtime" inspect --type container -- "$container" 2>&1 >"$folder/container.json"); then
  case $said in *[Nn]'o such '[co][ob]*) ;; *) echo "$runtime inspect failed: $said" >&2; exit 1 ;; esac
fi
for file; do
  case $file/ in */../*) continue ;; esac
  mkdir -p "$folder${file%/*}"
  said=$(printContainerFile "$file" 2>&1 >"$folder$file") && continue
  rm -f "$folder$file"
  case $said in *'No such file'*) ;; *) echo "$file" >>"$folder/dcosctl-unreadable" ;; esac
done
tar -C "$folder" -cf - .
