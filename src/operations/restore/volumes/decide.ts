// Refuses a plan that would destroy persistent volumes until the operator has chosen, and says what that choice costs.

import { refusedError } from '../../../base/errors.ts'
import { formatCount, formatFullList, formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import type { ContextWithCache } from '../../../cluster/context/cache.ts'
import { dcosUnits } from '../../../cluster/dcos/units.ts'
import { formatVolume, type SilentAgent, type UnknownVolume } from '../../../cluster/dcos/volumes.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import {
  addNotesFirst,
  changeNote,
  type KeyNote,
  onlyInReport,
  stopNote,
  uncomparedLossNote,
  wayBackNote,
} from '../../../plan/notes.ts'
import { matchAcceptances } from '../../../plan/risks.ts'
import { type Acceptance, type AcceptedRisk, isAccepted } from '../../../plan/types.ts'
import { loseVolumesRisk, type VolumeGuard } from '../../../plan/volumes.ts'
import type { RestoreOptions } from '../options.ts'
import { getOpenRisks } from '../risks.ts'
import type { AssessedVolumes } from './survey.ts'

export interface VolumeChoice {
  readonly keeps?: boolean | undefined
  readonly accepted: readonly Acceptance[]
  /** Such a plan is shown without a choice, and can't start. */
  readonly isOnlyShown?: boolean | undefined
}

export const toVolumeChoice = (
  options: Pick<RestoreOptions, 'acceptedRisks' | 'forApplications' | 'isOnlyShown'>,
): VolumeChoice => ({
  keeps: options.forApplications?.keepVolumes,
  accepted: options.acceptedRisks ?? [],
  isOnlyShown: options.isOnlyShown,
})

export interface VolumeDecision extends VolumeGuard {
  /** The ids of the agents that must stay deactivated. */
  readonly keptOn: readonly string[]
  readonly notes: readonly KeyNote[]
  readonly reportNotes: readonly Suggestion[]
  readonly accepted: readonly AcceptedRisk[]
}

const listNodes = (volumes: readonly { readonly node: string }[]): string =>
  formatFullList([...new Set(volumes.map(({ node }) => node))])
const listServices = (items: readonly { readonly service: string }[]): string =>
  formatShortList([...new Set(items.map(({ service }) => service))], ', ', 50)
const listVolumes = (volumes: readonly UnknownVolume[]): readonly string[] =>
  volumes.map(each => `- ${formatVolume(each)}`)

const copyFirstSuggestion = suggest`to save the data first, stop the service, and copy each folder on its agent:  dcosctl node exec AGENT --sudo -- cp -a FOLDER /SAFE/PLACE`

interface VolumeLoss {
  /** Says why they are destroyed, and ends with a colon. */
  readonly cause: string
  readonly volumes: readonly UnknownVolume[]
  /** Says whose volumes are not known. */
  readonly unknown?: string | undefined
  readonly ways: readonly Suggestion[]
}

/** @throws DcosctlError REFUSED unless the loss is accepted */
function requireLossAccepted(
  ctx: ContextWithCache,
  { cause, volumes, unknown, ways }: VolumeLoss,
  { accepted, isOnlyShown }: VolumeChoice,
): Pick<VolumeDecision, 'notes' | 'reportNotes' | 'accepted'> {
  const lines = [...(volumes.length > 0 ? [cause, ...listVolumes(volumes)] : []), ...(unknown ? [unknown] : [])]
  if (lines.length === 0) return { notes: [], reportNotes: [], accepted: [] }
  if (!isAccepted(accepted, loseVolumesRisk)) {
    const choices = [...ways, suggest`to go on, and lose the data, add:  --accept ${loseVolumesRisk} --reason '…'`]
    if (!isOnlyShown) throw refusedError(lines, ...choices)
    getOpenRisks(ctx).set(loseVolumesRisk, choices)
  }
  const risk = {
    name: loseVolumesRisk,
    description: '',
    extent: unknown ? ('unknown' as const) : volumes.map(({ id }) => id),
  }
  const noReturn = 'Destroyed volumes will not return: no backup and no rollback has their data.'
  return {
    notes: [...lines.map(uncomparedLossNote), wayBackNote(noReturn)],
    reportNotes: volumes.length > 0 ? ['These persistent volumes are given up:', ...listVolumes(volumes)] : [],
    accepted: matchAcceptances([risk], accepted),
  }
}

const waysToKeep = {
  'no-leader': [
    'Mesos has no leader to deactivate their agents, so --keep-volumes needs a recovery',
    suggest`to keep them, put back all data of the masters:  dcosctl recover BACKUP --keep-volumes --accept lose-newer-data --reason '…' --plan`,
    copyFirstSuggestion,
  ],
  'old-mesos': ['before DC/OS 2.0 no agent can be deactivated, so --keep-volumes is not possible', copyFirstSuggestion],
} as const

const describeUnknown = ({ length }: readonly UnknownVolume[]): string =>
  `The restored data does not know ${formatCount(length, 'persistent volume')}`

function describeLoss(
  lost: readonly UnknownVolume[],
  unasked: readonly SilentAgent[],
  keepObstacle: AssessedVolumes['keepObstacle'],
): VolumeLoss {
  const silentText = formatShortList(unasked.map(({ node }) => node))
  const known = [...lost, ...unasked.filter(({ id }) => id !== undefined)]
  const keepWays = keepObstacle
    ? waysToKeep[keepObstacle]
    : [suggest`to keep the data by deactivating ${listNodes(known)}, add:  --keep-volumes`]
  return {
    cause: `${describeUnknown(lost)}. Schedulers destroy such volumes, at once or days later:`,
    volumes: lost,
    unknown:
      silentText &&
      `The loss on ${silentText} is unknown, for lack of an answer. Schedulers destroy any persistent volume there that the restored data does not know.`,
    ways: [
      ...(known.length > 0 ? keepWays : []),
      ...omitFalse(silentText !== '' && `bring back ${silentText}, and try again`),
    ],
  }
}

/** @throws DcosctlError REFUSED */
export function decideVolumes(ctx: ContextWithCache, atRisk: AssessedVolumes, choice: VolumeChoice): VolumeDecision {
  const { destroyed, released, regained, waiting, orphaned, bound, keepObstacle, restored, activeCount } = atRisk
  const keeps = choice.keeps === true && !keepObstacle
  const [kept, lost] = keeps ? [destroyed, []] : [[], destroyed]
  // Mesos also deactivates an agent that is away, if it knows its id.
  const away = atRisk.unasked.flatMap(({ id, ...agent }) =>
    keeps && id !== undefined ? { ...agent, agentId: id } : [],
  )
  const unasked = atRisk.unasked.filter(({ id }) => !keeps || id === undefined)
  const loss = requireLossAccepted(ctx, describeLoss(lost, unasked, keepObstacle), choice)
  const keptOn = [...kept, ...away]
  const toDeactivate = (list: Readonly<typeof keptOn>) =>
    new Map(list.flatMap(({ node, agentId: id, isDeactivated }) => (isDeactivated ? [] : [[id, { node, id }]])))
  const held = bound.filter(({ agentId }) => keptOn.some(each => each.agentId === agentId))
  const takesAll = kept.length > 0 && toDeactivate(kept).size >= activeCount
  const cost = takesAll
    ? ' NO OTHER AGENT is active, so no app can start at all.'
    : held.length > 0 && ` These have a volume there, and stay down if their task ends: ${listServices(held)}.`
  const awayText = `The volumes on ${listNodes(away)} are unknown, for lack of an answer. A deactivation keeps them.`
  const waitingText = `In the restored data, instances of ${listServices(waiting)} have a volume that no longer exists. They wait for it, and do not start.`
  const regainedText = `Until it is restarted, Marathon still destroys the volumes of ${listServices(regained)} when Mesos offers them. Before you activate ${listNodes(regained)}:  dcosctl node exec --masters --sudo -- systemctl restart ${dcosUnits.marathon}`
  // An instance without volumes would only make the plan larger.
  const znodes = restored.znodes.filter(znode => Object.keys(znode).length > 2)
  const accepted = [...lost, ...released].map(({ id }) => id)
  return {
    deactivate: [...toDeactivate(keptOn).values()],
    keptOn: keptOn.map(({ agentId }) => agentId),
    // A loss of unknown size covers any.
    check: unasked.length > 0 ? undefined : { ask: 'volumes-kept', restored: { ...restored, znodes }, accepted },
    stayDown: takesAll ? 'all' : [...waiting, ...held].map(({ service }) => service),
    accepted: loss.accepted,
    notes: omitFalse(
      ...loss.notes,
      waiting.length > 0 && uncomparedLossNote(waitingText),
      keptOn.length > 0 && stopNote(`While deactivated, ${listNodes(keptOn)} can start no task.${cost || ''}`),
      kept.length > 0 && changeNote(`${describeUnknown(kept)}. Deactivating ${listNodes(kept)} keeps them:`),
      ...listVolumes(kept).map(changeNote),
      away.length > 0 && changeNote(awayText),
      regained.length > 0 && changeNote(regainedText),
      orphaned.length > 0 &&
        changeNote(
          `The restored data has no scheduler for the volumes of ${listServices(orphaned)}. They stay on ${listNodes(orphaned)}.`,
        ),
    ),
    reportNotes: omitFalse<Suggestion>(
      ...loss.reportNotes,
      waiting.length > 0 && waitingText,
      kept.length > 0 &&
        `Only the deactivation of ${listNodes(kept)} keeps the volumes of ${listServices(kept)}. No task starts there.`,
      away.length > 0 && awayText,
      regained.length > 0 && regainedText,
      waiting.length + keptOn.length > 0 && suggest`See what you can do about that:  dcosctl status`,
    ),
  }
}

/** For a plan that lets Mesos offer these volumes again. @throws DcosctlError REFUSED */
export const decideKeptVolumes = (ctx: ContextWithCache, volumes: readonly UnknownVolume[], choice: VolumeChoice) =>
  requireLossAccepted(
    ctx,
    {
      cause: `This activates ${listNodes(volumes)}. Schedulers then destroy ${formatCount(volumes.length, 'persistent volume')} that they do not know:`,
      volumes,
      ways: [suggest`see how to keep the data:  dcosctl status`],
    },
    choice,
  )

/** The volumes come first in the summary, since nothing else is lost for good. */
export function addVolumeNotes(
  plan: DcosPlan,
  decision: Pick<VolumeDecision, 'notes' | 'reportNotes' | 'accepted'> | undefined,
): DcosPlan {
  if (!decision?.notes.length) return plan
  const { notes, accepted } = decision
  return {
    ...addNotesFirst(plan, [...notes, ...decision.reportNotes.map(onlyInReport)]),
    accepted: [...plan.accepted.filter(({ what }) => what !== loseVolumesRisk), ...accepted],
  }
}
