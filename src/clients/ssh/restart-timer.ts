// A timer on the node that starts stopped services again, should dcosctl fail to.
import { NodeProtocolError } from './errors.ts'
import type { Host } from './host.ts'
import { rootOnlyFolderShellFunctions } from './other-user.ts'
import { runScriptOrThrow } from './run-or-throw.ts'
import { getStepFoldersAndUnit, type StepName } from './step-name.ts'

const requestTimeoutMs = 60_000

/**
 * Arms the timer, or restarts it if it is armed. $1: folder, $2: unit, $3: seconds, $4: bytes, $5: base; the script
 * comes on stdin. The command must have no `%`, which systemd 219 would take for a specifier.
 */
const armScript = `
set -eu
umask 077
folder=$1 unit=$2 seconds=$3 bytes=$4
${rootOnlyFolderShellFunctions}
rootsFolder "$5"
mkdir -p "$folder"
cat >"$folder/script.new"
size=$(wc -c <"$folder/script.new")
[ "$size" -eq "$bytes" ] || { echo "only $size of $bytes bytes of the script arrived" >&2; exit 7; }
sync "$folder/script.new" 2>/dev/null
mv -f "$folder/script.new" "$folder/script"
if [ "$(systemctl show -p ActiveState "$unit.timer")" = ActiveState=active ]; then systemctl stop "$unit.timer"; fi
case $(systemctl show -p ActiveState "$unit.service") in
  ActiveState=inactive) ;;
  ActiveState=failed) systemctl reset-failed "$unit.service";;
  *) echo "$unit.service is at work" >&2; exit 8;;
esac
rm -f "$folder/fired"
sync "$folder" 2>/dev/null
fire='date >"$1/fired" && sync "$1/fired" 2>/dev/null; exec /bin/sh "$1/script" >>"$1/output" 2>&1'
arm() { systemd-run "$@" --on-active="$seconds" --unit="$unit" /bin/sh -c "$fire" bring-back "$folder" >&2; }
arm --timer-property=AccuracySec=1s || arm
[ "$(systemctl show -p ActiveState "$unit.timer")" = ActiveState=active ]`

/** Stops the timer first, and then checks whether it fired. $1: folder, $2: unit. */
const disarmScript = `
set -eu
folder=$1 unit=$2
was=$(systemctl show -p ActiveState "$unit.timer")
if [ "$was" = ActiveState=active ]; then systemctl stop "$unit.timer"; fi
if [ -f "$folder/fired" ]; then echo fired
elif [ "$was" = ActiveState=active ]; then echo disarmed
else echo absent
fi`

/**
 * Arms a systemd timer on the node: after `seconds` (without AccuracySec up to a minute later), root runs `script`. A
 * reboot removes the timer, but also starts the services.
 * @throws ScriptFailedError if the timer is not armed
 */
export async function armRestartTimer(
  host: Host,
  order: StepName & { readonly script: string; readonly seconds: number },
): Promise<void> {
  if (!Number.isSafeInteger(order.seconds) || order.seconds < 1)
    throw new RangeError(`${order.seconds} is no number of seconds`)
  const { base, folder, unit } = timerPlaces(order)
  const script = Buffer.from(`${order.script}\n`)
  const args = [folder, unit, String(order.seconds), String(script.length), base]
  const doing = `setting the restart timer of ${order.part}`
  await runScriptOrThrow(host, doing, armScript, { as: 'root', args, stdin: script, timeoutMs: requestTimeoutMs })
}

/**
 * Cancels the timer. Returns `fired` if it had already run, and `absent` if there was none, for example after a reboot.
 */
export async function disarmRestartTimer(host: Host, name: StepName): Promise<'disarmed' | 'fired' | 'absent'> {
  const { folder, unit } = timerPlaces(name)
  const doing = `cancelling the restart timer of ${name.part}`
  const printed = await runScriptOrThrow(host, doing, disarmScript, {
    as: 'root',
    args: [folder, unit],
    timeoutMs: requestTimeoutMs,
  })
  const output = printed.trim()
  if (output === 'disarmed' || output === 'fired' || output === 'absent') return output
  throw new NodeProtocolError(host.name, {
    what: `${host.name} did not say what became of the restart timer of ${name.part}`,
  })
}

function timerPlaces(name: StepName) {
  return getStepFoldersAndUnit({ ...name, part: `${name.part}/bring-back` })
}
