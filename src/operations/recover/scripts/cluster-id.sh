# Library: writes a node's $clusterIdFile.
. ../../../base/shell/root-only.sh

# writeClusterId ID RUN: keeps another id as cluster-id.before-RUN.
writeClusterId() {
  [ "$(cat "${clusterIdFile?}" 2>/dev/null)" != "$1" ] || return 0
  theirs=$(foreign "${clusterIdFile%/*}")
  [ -z "$theirs" ] || refuse "users other than root can write to ${theirs%/.}"
  mkdir -p "${clusterIdFile%/*}"
  [ ! -e "$clusterIdFile" ] || cp -p "$clusterIdFile" "$clusterIdFile.before-$2"
  printf '%s\n' "$1" >"$clusterIdFile.new"
  sync
  mv "$clusterIdFile.new" "$clusterIdFile"
  sync
}
