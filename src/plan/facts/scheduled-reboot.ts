// A reboot that a host will do by itself: when it is due, and how to cancel it.

import { formatUtcMinute } from '../../base/text/format.ts'
import { type ShellCommand, shell } from '../../base/text/suggestion.ts'
import type { NodeName } from '../types.ts'

export type ScheduledReboot =
  | { readonly kind: 'reboot' | 'shutdown'; readonly dueAt: string }
  /** A reboot that locksmithd will trigger after an OS update, on CoreOS and Flatcar. */
  | { readonly kind: 'update' }

/** Returns a phrase to put after the node's name, such as `has a reboot scheduled for …`. */
export const formatScheduledReboot = (reboot: ScheduledReboot): string =>
  reboot.kind === 'update'
    ? 'has a reboot pending for an OS update, due as soon as locksmithd allows it'
    : `has a ${reboot.kind} scheduled for ${formatUtcMinute(reboot.dueAt)}`

export const formatCancelRebootCommand = (node: NodeName, { kind }: ScheduledReboot): ShellCommand =>
  shell`dcosctl node exec ${node} --sudo -- ${kind === 'update' ? shell`systemctl stop locksmithd` : shell`shutdown -c`}`
