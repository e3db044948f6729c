// Detects a scheduled reboot or shutdown of a host. If there is none, the script starts no other program.
import type { ScheduledReboot } from '../../plan/facts/scheduled-reboot.ts'
import type { parseKeyValues } from './key-values.ts'

/**
 * A script that reports a scheduled shutdown or a pending reboot for an update. Needs the shell function `say`. systemd
 * keeps its file until the shutdown is cancelled (219: shutdownd.c, 252: logind-dbus.c). update_engine leaves its
 * marker once an update is installed (update_attempter.cc). locksmithd then reboots the host, unless it is switched
 * off, in which case it exits at startup.
 */
export const detectScheduledRebootScript = `if [ -r /run/systemd/shutdown/scheduled ]; then
  while IFS== read -r field text; do
    case $field in USEC | MODE | DRY_RUN) say "shutdown $field" "$text" ;; esac
  done </run/systemd/shutdown/scheduled
fi
if [ -e /run/update_engine_autoupdate_completed ] && systemctl is-active locksmithd.service >/dev/null 2>&1; then
  say locksmithd pending
fi`

/**
 * Returns the reboots and shutdowns that the script reported. systemd 219 flags `shutdown -k`, which only warns, as a
 * dry run. systemd 252 does not, so there it counts as a real shutdown.
 */
export function parseScheduledReboots({ value }: ReturnType<typeof parseKeyValues>): readonly ScheduledReboot[] {
  const microseconds = value('shutdown USEC') ?? ''
  const isScheduled = /^\d{1,17}$/.test(microseconds) && value('shutdown DRY_RUN') !== '1'
  const kind = ['reboot', 'kexec'].includes(value('shutdown MODE') ?? '') ? 'reboot' : 'shutdown'
  return [
    ...(isScheduled ? [{ kind, dueAt: new Date(Number(microseconds) / 1000).toISOString() } as const] : []),
    ...(value('locksmithd') === 'pending' ? [{ kind: 'update' } as const] : []),
  ]
}
