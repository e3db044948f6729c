# Exports etcd, adds the keys of its v2 API, and prints the archive. DC/OS' program writes a file that must not exist
# yet (dcos/dcos packages/etcd/extra/etcdctl/dcos_etcdctl.py). It is unlinked once open, so a lost connection leaves
# nothing on the node. A timer cleans up if the script is killed before that. The program's temporary copy goes into the
# same folder. The program connects to $etcdHost, and hangs for ever if dcos-net does not serve that name.
: "${address?}" "${base?}" "${dcosShell?}" "${exportCommand?}" "${etcdHost?}" "${timeoutSeconds?}"
: "${etcdLogsCommand?}" "${dnsLogsCommand?}" "${v2KeysName?}" "${maxV2KeysBytes?}" "${noV2KeysName?}"
: "${calicoEnabledFile?}"
set -u +e # Exit codes decide how long to wait, and what to report.
umask 077
. ../../../base/shell/root-only.sh
. ../../../cluster/dcos/scripts/run-limited.sh
. ../../../cluster/dcos/scripts/etcd-client.sh
rootsFolder "$base"
staging=$(mktemp -d "$base/etcd.XXXXXX") || exit 2
timer=dcosctl-${staging##*/}
cleanUp() { stopLimited; rm -rf "$staging"; runLimited 10 systemctl stop "$timer.timer" >/dev/null 2>&1; }
trap cleanUp EXIT
trap 'exit 143' HUP INT PIPE TERM
runLimited 10 systemd-run --on-active=3600 --unit="$timer" /bin/rm -rf "$staging" >/dev/null 2>&1

seconds=$timeoutSeconds advice="see why:  $etcdLogsCommand"
runLimited 5 "$dcosShell" getent ahosts "$etcdHost" >/dev/null 2>&1
# The export still gets a short time then, because dcos-net may be restarting.
case $? in 2 | 124)
  seconds=10 advice="$etcdHost does not resolve, see why:  $dnsLogsCommand" ;;
esac
export TMPDIR="$staging" no_proxy='*' NO_PROXY='*'
# shellcheck disable=SC2086 # A command with arguments.
runLimited "$seconds" $exportCommand "$staging/etcd.tar.gz" >&2
case $? in
  0) ;;
  124) echo "the export did not finish within $seconds s; $advice" >&2; exit 124 ;;
  *) exit 3 ;;
esac
addToArchive() { (cd "$staging" && gzip -d etcd.tar.gz && tar -rf etcd.tar "$1" && gzip -1 etcd.tar) || exit 3; }
v2=$staging/$v2KeysName
if etcdV2 "$address" '/?recursive=true&quorum=true' --fail >"$v2" 2>"$staging/$noV2KeysName" &&
  [ "$(wc -c <"$v2")" -le "$maxV2KeysBytes" ]; then
  ! grep -q '"value"' "$v2" || addToArchive "$v2KeysName"
elif [ -e "$calicoEnabledFile" ]; then
  addToArchive "$noV2KeysName"
fi
exec 3<"$staging/etcd.tar.gz" || exit 3
trap - EXIT
cleanUp
cat <&3
