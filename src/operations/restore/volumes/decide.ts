// Says which persistent volumes a plan destroys or keeps, and what keeping them costs.

import { formatCount, formatFullList, formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import {
  formatVolume,
  replacesAll,
  type SilentAgent,
  suggestCopyingVolumes,
  type UnknownVolume,
} from '../../../cluster/dcos/volumes.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import {
  addNotesFirst,
  changeNote,
  type KeyNote,
  listNote,
  onlyInReport,
  stopNote,
  uncomparedLossNote,
  wayBackNote,
} from '../../../plan/notes.ts'
import { endNewerTasksRisk, riskNote } from '../../../plan/risks.ts'
import { loseVolumesRisk, toPlannedZnodes, type VolumeGuard } from '../../../plan/volumes.ts'
import type { AssessedVolumes } from './survey.ts'

export interface VolumeDecision extends VolumeGuard {
  /** The ids of the agents that must stay deactivated. */
  readonly keptOn: readonly string[]
  readonly keptVolumes?: DcosPlan['keptVolumes']
  readonly notes: readonly KeyNote[]
  readonly reportNotes: readonly Suggestion[]
}

const listNodes = (volumes: readonly { readonly node: string }[]): string =>
  formatFullList([...new Set(volumes.map(({ node }) => node))])
const listServices = (items: readonly { readonly service: string }[]): string =>
  formatShortList([...new Set(items.map(({ service }) => service))], ', ', 50)
const listVolumes = (volumes: readonly UnknownVolume[]): readonly string[] =>
  volumes.map(each => `- ${formatVolume(each)}`)

interface VolumeLoss {
  /** Says why they are destroyed. */
  readonly cause: string
  readonly volumes: readonly UnknownVolume[]
  /** Says whose volumes are not known. */
  readonly unknown?: string | undefined
  readonly ways: readonly Suggestion[]
}

function noteLoss({ cause, volumes, unknown, ways }: VolumeLoss): Pick<VolumeDecision, 'notes' | 'reportNotes'> {
  const risk = { name: loseVolumesRisk, ways }
  const notes = omitFalse(
    volumes.length > 0 &&
      riskNote({ ...risk, description: cause, items: volumes.map(formatVolume), extent: volumes.map(({ id }) => id) }),
    !!unknown && riskNote({ ...risk, description: unknown, extent: 'unknown' }),
  )
  const noReturn = 'Destroyed volumes will not return: no backup and no rollback has their data.'
  return {
    notes: notes.length > 0 ? [...notes, wayBackNote(noReturn)] : [],
    reportNotes: volumes.length > 0 ? ['These persistent volumes are given up:', ...listVolumes(volumes)] : [],
  }
}

const waysAround = {
  'no-leader': [
    'Mesos has no leader to deactivate their agents, so --keep-volumes needs a recovery',
    // The tasks that have the newer volumes are newer too.
    suggest`to keep them, put back all data of the masters:  dcosctl recover BACKUP --keep-volumes --accept lose-newer-data --accept ${endNewerTasksRisk} --reason '…' --plan`,
  ],
  'old-mesos': ['before DC/OS 2.0 no agent can be deactivated, so --keep-volumes is not possible'],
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
    ? [...waysAround[keepObstacle], ...suggestCopyingVolumes(lost)]
    : [suggest`to keep the data by deactivating ${listNodes(known)}, add:  --keep-volumes`]
  return {
    cause: `${describeUnknown(lost)}. Schedulers destroy such volumes, at once or days later`,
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

/** @param keepVolumes `--keep-volumes` */
export function decideVolumes(atRisk: AssessedVolumes, keepVolumes = false): VolumeDecision {
  const { destroyed, released, waiting, orphaned, bound, keepObstacle, restored, activeCount } = atRisk
  const keeps = keepVolumes && !keepObstacle
  const [kept, lost] = keeps ? [destroyed, []] : [[], destroyed]
  // Mesos also deactivates an agent that is away, if it knows its id.
  const away = atRisk.unasked.flatMap(({ id, ...agent }) =>
    keeps && id !== undefined ? { ...agent, agentId: id } : [],
  )
  const unasked = atRisk.unasked.filter(({ id }) => !keeps || id === undefined)
  const loss = noteLoss(describeLoss(lost, unasked, keepObstacle))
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
  const znodes = toPlannedZnodes(restored.znodes)
  const knownKeys = new Set(bound.flatMap(({ volumes }) => volumes))
  const regained = atRisk.unknownNow.filter(({ key, isDeactivated }) => isDeactivated && knownKeys.has(key))
  const accepted = [...lost, ...released].map(({ id }) => id)
  return {
    deactivate: [...toDeactivate(keptOn).values()],
    keptOn: keptOn.map(({ agentId }) => agentId),
    // A loss of unknown size covers any.
    check: unasked.length > 0 ? undefined : { type: 'volumes-kept', restored: { ...restored, znodes }, accepted },
    // A recovery does not read the present znodes.
    keptVolumes: (atRisk.before.length === 0 ? kept : [...kept, ...orphaned]).flatMap(({ id, key, service }) => {
      const owner = atRisk.boundNow.find(({ volumes }) => volumes.includes(key))
      return owner || atRisk.before.length === 0 ? { id, service: owner?.service ?? service } : []
    }),
    notes: omitFalse(
      ...loss.notes,
      waiting.length > 0 && uncomparedLossNote(waitingText),
      keptOn.length > 0 && stopNote(`While deactivated, ${listNodes(keptOn)} can start no task.${cost || ''}`),
      kept.length > 0 &&
        listNote(
          'change',
          `Deactivating ${listNodes(kept)} keeps ${formatCount(kept.length, 'persistent volume')} that the restored data does not know`,
          kept.map(formatVolume),
        ),
      away.length > 0 && changeNote(awayText),
      regained.length > 0 && changeNote(`The volumes of ${listServices(regained)} get their instances back.`),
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
      regained.length > 0 &&
        !replacesAll(restored) &&
        suggest`To start ${listServices(regained)} with the data:  dcosctl node activate ${[...new Set(regained.map(({ node }) => node))]}`,
      waiting.length + keptOn.length > 0 && suggest`See what you can do about that:  dcosctl status`,
    ),
  }
}

/** For a plan that lets Mesos offer these volumes again. */
export const decideKeptVolumes = (volumes: readonly UnknownVolume[]) =>
  noteLoss({
    cause: `This activates ${listNodes(volumes)}. Schedulers then destroy ${formatCount(volumes.length, 'persistent volume')} that they do not know`,
    volumes,
    ways: [suggest`see how to keep the data:  dcosctl status`],
  })

/** The volumes come first in the summary, since nothing else is lost for good. */
export function addVolumeNotes(
  plan: DcosPlan,
  decision: Pick<VolumeDecision, 'notes' | 'reportNotes' | 'keptVolumes'> | undefined,
): DcosPlan {
  if (!decision?.notes.length) return plan
  const { notes, reportNotes, keptVolumes = [] } = decision
  const noted = addNotesFirst(plan, [...notes, ...reportNotes.map(onlyInReport)])
  return keptVolumes.length > 0 ? { ...noted, keptVolumes } : noted
}
