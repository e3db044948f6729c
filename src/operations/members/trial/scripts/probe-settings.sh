# Lets systemd run Java, and connect to a $peer (HOST/PORT, or empty), first without the settings in the arguments and
# then with them. Prints why only the second fails. No command of the server's unit runs here.
: "${unit?}" "${runOptions?}" "${user?}" "${java?}" "${peer?}"
. ../../../../base/shell/connect.sh
{ findConnector && chooseHelper "${peer%/*}" "${peer##*/}"; } 2>/dev/null || peer=
connect=": <>/dev/tcp/$peer"
[ -z "${helper-}" ] || connect="$helper >/dev/null 2>&1"
# shellcheck disable=SC2016 # bash expands it. In a command of systemd, $$ stands for one.
probe='"$$1" -Xmx64m -XX:-UsePerfData -XX:ErrorFile=/dev/null -version && { [ -z "$$2" ] || timeout 10 bash -c "$$3" || { echo "no connection to $$2"; exit 1; }; }'
# shellcheck disable=SC2086 # Several options.
try() { systemd-run $runOptions --unit="$unit" -p User="$user" "$@" "$(command -v bash)" -c "$probe" probe "$java" "$peer" "$connect" </dev/null 2>&1; }
said=$(try "$@") && exit 0
code=$?
case $said in 'Unknown assignment'* | 'Failed to '* | 'Cannot set '*) exit 0 ;; esac
unit=$unit-0
try >/dev/null || exit 0
printf '%s\n' "$said" | grep -vE '^#? *$|^(Picked up|openjdk|java version|Java\(TM\))| VM \(build|Runtime Environment \(build' | grep -m 1 . || echo "exit $code"
