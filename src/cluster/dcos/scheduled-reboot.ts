// Finds a reboot or shutdown that a host has scheduled. Without one, the script starts no program.
import type { ScheduledReboot } from '../../plan/facts/scheduled-reboot.ts'
import type { readSaid } from './said.ts'

/**
 * For scripts with a `say`. systemd keeps its file until the shutdown is cancelled (219: shutdownd.c,
 * 252: logind-dbus.c). update_engine leaves its marker once an update is installed
 * (update_attempter.cc); locksmithd then reboots, and exits at its start if it is switched off.
 */
export const scheduledRebootScript = `if [ -r /run/systemd/shutdown/scheduled ]; then
  while IFS== read -r field text; do
    case $field in USEC | MODE | DRY_RUN) say "shutdown $field" "$text" ;; esac
  done </run/systemd/shutdown/scheduled
fi
if [ -e /run/update_engine_autoupdate_completed ] && systemctl is-active locksmithd.service >/dev/null 2>&1; then
  say locksmithd pending
fi`

/** 219 marks `shutdown -k`, which only warns. 252 does not, so there it counts like a real one. */
export function parseScheduledReboots({ value }: ReturnType<typeof readSaid>): readonly ScheduledReboot[] {
  const microseconds = value('shutdown USEC') ?? ''
  const isScheduled = /^\d{1,17}$/.test(microseconds) && value('shutdown DRY_RUN') !== '1'
  const kind = ['reboot', 'kexec'].includes(value('shutdown MODE') ?? '') ? 'reboot' : 'shutdown'
  return [
    ...(isScheduled ? [{ kind, dueAt: new Date(Number(microseconds) / 1000).toISOString() } as const] : []),
    ...(value('locksmithd') === 'pending' ? [{ kind: 'update' } as const] : []),
  ]
}
