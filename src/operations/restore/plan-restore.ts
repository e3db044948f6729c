// Plans a restore, from the command line or from a saved plan.

import { resolve } from 'node:path'
import { DcosctlError, wrongUsage } from '../../base/errors.ts'
import { toStderr } from '../../base/text/terminal.ts'
import { requireDcos } from '../../cli/kinds.ts'
import { toOperatorError } from '../../cli/operator-error.ts'
import { whoami } from '../../cli/whoami.ts'
import { isEnsemble } from '../../cluster/context/kind.ts'
import { copyNames, inStore } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Acceptance, MadeFrom, RestoreMode } from '../../plan/types.ts'
import { ofEnsembles } from '../../store/restorable.ts'
import { explainFailure, requireRestorable, suggestAnother } from './bad-backup.ts'
import { planMetronome } from './jobs/plan-metronome.ts'
import { type Only, type Planner, parseAt, parseOnly } from './options.ts'
import { withBothEnsembles } from './other-members.ts'
import { planMarathon } from './plan-marathon.ts'
import { planRebuild } from './rebuild.ts'
import { planReplicatedLog } from './replicated-log/plan-replicated-log.ts'
import { planSubtree } from './subtree/plan-subtree.ts'
import { sayUnknownRisks, trustedBackup } from './trusted-backup.ts'
import { planZookeeper } from './zookeeper/plan-zookeeper.ts'

export const planners: { readonly [W in Only['what']]: Planner } = {
  zookeeper: planZookeeper,
  path: planSubtree,
  'replicated-log': planReplicatedLog,
  marathon: planMarathon,
  metronome: planMetronome,
}

export interface RestoreFlags {
  readonly only?: string | undefined
  readonly at?: string | undefined
  readonly into?: string | undefined
  readonly how: RestoreMode
  readonly node?: string | undefined
  readonly identity?: string | undefined
  readonly store?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

/**
 * Returns the plan for the command line's flags.
 * @throws DcosctlError USAGE, REFUSED, CHECK_FAILED
 */
export async function planRestore(world: World, named: string | undefined, flags: RestoreFlags): Promise<DcosPlan> {
  if (flags.only === undefined) {
    throw wrongUsage(
      'Say what to restore with --only.',
      `see what the backup contains:  dcosctl backup show ${named ?? 'latest'}`,
      `then, for example:  dcosctl restore ${named ?? 'latest'} --only ${isEnsemble(world) ? 'zookeeper' : 'path:/marathon'} --plan`,
    )
  }
  const { only, at = null, into = null, how, node = null, identity, accept = [], reason = '' } = flags
  const unknown = sayUnknownRisks(accept)
  if (unknown !== undefined) toStderr(`${unknown}\n`)
  const { user } = whoami()
  return planRestoreFrom(
    world,
    {
      command: 'restore',
      backup: named ?? null,
      only,
      at,
      into,
      how,
      node,
      identity: identity === undefined ? null : resolve(identity),
      ...(flags.store !== undefined && { store: flags.store }),
    },
    accept.map(what => ({ what, by: user, reason })),
  )
}

/**
 * Returns the plan for a request as it is recorded in a saved plan.
 * @throws the same errors as `planRestore`
 */
export async function planRestoreFrom(
  opened: World,
  from: Extract<MadeFrom, { command: 'restore' }>,
  acceptable: readonly Acceptance[],
): Promise<DcosPlan> {
  const world = inStore(opened, from.store)
  const only = parseOnly(from.only)
  if (!ofEnsembles.includes(only.what)) requireDcos(world.file, `--only ${only.what}`)
  const at = from.at === null ? undefined : parseAt(from.at)
  const [into, node, identity] = [from.into ?? undefined, from.node ?? undefined, from.identity ?? undefined]
  const options = { only, at, into, how: from.how, node, identity, accepted: acceptable }
  const rebuilt = await planRebuild(world, from.backup, options)
  if (rebuilt) return { ...rebuilt, madeFrom: { ...from, backup: null } }
  if (from.backup === null) {
    throw wrongUsage(
      'Say which backup to restore.',
      `the newest:  dcosctl restore latest --only ${from.only} --plan`,
      'see them all:  dcosctl backup list',
    )
  }
  const { manifest: backup, accepted } = await trustedBackup(world, from.backup, acceptable).catch(
    async (error: unknown) => {
      const ending = copyNames(world).length > 0 ? toOperatorError(error) : error
      throw ending instanceof DcosctlError ? await suggestAnother(world, from, ending) : error
    },
  )
  const doubts = await requireRestorable(world, from, backup)
  const planned = await planners[only.what](world, backup, { ...options, accepted }).catch(async (error: unknown) => {
    throw await explainFailure(world, from, backup, error)
  })
  const plan = { ...planned, notes: [...doubts, ...planned.notes] }
  return { ...withBothEnsembles(plan, backup, world.file), madeFrom: { ...from, backup: backup.backup } }
}
