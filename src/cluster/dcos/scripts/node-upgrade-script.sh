# Library: fetches and runs DC/OS' node upgrade script. $shownScriptUrl is its URL without secrets.
: "${scriptUrl?}" "${shownScriptUrl?}" "${sha256?}"

# downloadPinned FILE: exits unless it is the script that the plan pinned.
downloadPinned() {
  # The limit, in blocks of 512 bytes, keeps an unverified download from filling the disk.
  (ulimit -f 32768 && exec curl -fsSL --retry 5 --retry-delay 2 --max-time 300 -o "$1" "$scriptUrl") || {
    code=$?
    echo "can't download $shownScriptUrl"
    exit $code
  }
  printf '%s  %s\n' "$sha256" "$1" | sha256sum -c --status - || {
    echo 'the script is not the one that the plan pinned'
    exit 1
  }
}

# runUpgrade OPTION...: downloads it below $base, dcosctl's own folder, and runs it.
runUpgrade() {
  set -eu
  umask 022
  folder=$(mktemp -d "${base?}/script.XXXXXX")
  trap 'rm -rf "$folder"' EXIT
  downloadPinned "$folder/dcos_node_upgrade.sh"
  # Docker must not load DC/OS' libltdl (DC/OS docs 1.10 to 2.2, in-place upgrade of agents).
  [ "${role?}" != agent ] || rm -f /opt/mesosphere/lib/libltdl.so.7
  bash "$folder/dcos_node_upgrade.sh" "$@"
}
