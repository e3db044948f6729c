// Finds the applications whose data a restore touches, and turns their rules into notes, edits and refusals. Pure.

import { DcosctlError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { suggest, uniqueSuggestions } from '../../../base/text/suggestion.ts'
import { isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'
import type { ZnodeEdits } from '../../../plan/actions.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { StoppedApplication } from '../../../plan/checks.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { type KeyNote, lossNote, toNoteFields } from '../../../plan/notes.ts'
import { type AcceptedRisk, isAccepted } from '../../../plan/types.ts'
import type {
  Application,
  ApplicationFindings,
  ApplicationOptions,
  ApplicationRisk,
  ApplicationZnodes,
  KnownInstallation,
  RestoredInstallation,
} from './application.ts'
import { mergeZnodeEdits } from './edits.ts'
import { knownApplications } from './index.ts'
import { getIsStoppedRiskName, getRunningRiskName } from './risk-names.ts'
import {
  type ApplicationZnodeCollector,
  getRestoredZnode,
  joinZnodePath,
  listOwnedNames,
  listServers,
  parseZnodeCounter,
} from './znodes.ts'

export interface ZookeeperRestoreFacts {
  readonly backup: ApplicationZnodeCollector
  /** One for each group of members with the same data, the largest first. None if ZooKeeper can't be read. */
  readonly liveTrees: readonly ApplicationZnodeCollector[]
  /** The path that is written. */
  readonly root: string
  readonly mode: RestoredInstallation['mode']
  /** For a merge, the paths that it would change. Other restores may change all below `root`. */
  readonly changedPaths?: readonly string[] | undefined
  /** True if the znodes are restored to another path. */
  readonly isToOtherPath?: boolean
  /** The installations that are a part of the cluster, by the id of their application. */
  readonly installationById?: ReadonlyMap<string, KnownInstallation>
}

export interface ApplicationsAssessment {
  readonly notes: readonly string[]
  readonly keyNotes?: readonly KeyNote[]
  readonly followUps: readonly string[]
  readonly edits: ZnodeEdits | undefined
  /** The applications that must still be stopped when the restore writes. */
  readonly stoppedApps: readonly StoppedApplication[]
  /** The acceptances of the risks that this restore has. */
  readonly accepted: readonly AcceptedRisk[]
}

/** @throws DcosctlError REFUSED with all risks that are not accepted */
export function assessApplications(
  facts: ZookeeperRestoreFacts,
  options: ApplicationOptions,
  acceptedRisks: readonly AcceptedRisk[],
): ApplicationsAssessment {
  const detectedApps = knownApplications.map(application => ({
    application,
    ...findInstallations(application, facts, options),
  }))
  const affectedApps = detectedApps.filter(({ installations }) => installations.length > 0)
  const stillRunningRisks = affectedApps.flatMap(({ application, installations }) =>
    findRunningRisk(application, installations, facts),
  )
  // All else may look different once the servers have stopped.
  refuseOpenRisks(stillRunningRisks, acceptedRisks)
  const isRunningAccepted = ({ id }: Application) => isAccepted(acceptedRisks, getRunningRiskName(id))
  const findings = affectedApps.flatMap(({ application, installations }): readonly ApplicationFindings[] => [
    { risks: askWhetherStopped(application, installations, isRunningAccepted(application), options) },
    ...application.assess(installations, options),
  ])
  const risks = [...stillRunningRisks, ...findings.flatMap(({ risks = [] }) => risks)]
  refuseOpenRisks(risks, acceptedRisks)
  const edits = mergeZnodeEdits(
    findings.flatMap(({ edits }) => edits ?? []),
    facts.mode === 'whole' ? affectedApps.flatMap(({ installations }) => installations) : undefined,
  )
  const appsToStop = affectedApps.filter(({ application }) => application.mustBeStopped)
  return {
    ...toNoteFields([
      ...stillRunningRisks.map(({ description }) => lossNote(description)),
      ...findings.flatMap(({ notes = [] }) => notes),
      ...detectedApps.flatMap(({ application, unusedCopyRoots }) => describeCopies(application, unusedCopyRoots)),
    ]),
    followUps: findings.flatMap(({ followUps = [] }) => followUps),
    edits,
    stoppedApps: appsToStop
      .filter(({ application }) => !isRunningAccepted(application))
      .map(({ application, installations }) => toStoppedApplication(application, installations, facts, edits)),
    accepted: acceptedRisks.filter(
      ({ what }) =>
        risks.some(({ name }) => name === what) ||
        appsToStop.some(({ application }) => what === getRunningRiskName(application.id)),
    ),
  }
}

/** Adds the notes to the plan, and what to do afterwards also to the report of its run. */
export const addApplicationNotes = (
  plan: DcosPlan,
  { notes, keyNotes, followUps }: Pick<ApplicationsAssessment, 'notes' | 'keyNotes' | 'followUps'>,
): DcosPlan => ({
  ...plan,
  notes: [...plan.notes, ...notes, ...followUps.map(followUp => `Afterwards: ${followUp}`)],
  ...(keyNotes && { keyNotes: [...(plan.keyNotes ?? []), ...keyNotes] }),
  ...(followUps.length > 0 && { reportNotes: [...(plan.reportNotes ?? []), ...followUps] }),
})

function findInstallations(
  application: Application,
  facts: ZookeeperRestoreFacts,
  options: ApplicationOptions,
): { readonly installations: readonly RestoredInstallation[]; readonly unusedCopyRoots: readonly string[] } {
  const { backup, liveTrees, root: top, mode, changedPaths, isToOtherPath } = facts
  const liveRoots = new Set(liveTrees.flatMap(tree => tree.listRoots(application)))
  const dcosInstallation = facts.installationById?.get(application.id)
  const dcosRoots = dcosInstallation ? [dcosInstallation.root] : []
  const topZnodeNames = listOwnedNames(application)
  const changedRoots = changedPaths && listRootsOfPaths(changedPaths, topZnodeNames)
  const hasListedDisks = (root: string) => application.hasListedDisks?.(options, backup.get(application, root))
  const isTouched = (root: string) => {
    const overlapsRestore = isAtOrBelow(root, top) || isAtOrBelow(top, root)
    if (!overlapsRestore || (!application.mustBeStopped && root !== '/')) return overlapsRestore
    // A merge that has nothing left to take from the backup may still have topics to take from the disks.
    if (changedRoots && !hasListedDisks(root)) return changedRoots.has(root)
    return isAtOrBelow(root, top) || topZnodeNames.some(ownedName => isAtOrBelow(top, joinZnodePath(root, ownedName)))
  }
  const roots = [...new Set([...backup.listRoots(application), ...liveRoots, ...dcosRoots])].filter(isTouched).sort()
  // Nobody runs on a new copy, unless the operator lists its brokers.
  const isUnusedCopy = (root: string) =>
    isToOtherPath && !liveRoots.has(root) && !dcosRoots.includes(root) && !application.hasListedDisks?.(options)
  const isReplacing = mode === 'mirror' || mode === 'whole'
  const installations = roots
    .filter(root => !isUnusedCopy(root))
    // Only a mirror or a whole restore changes an installation that the backup lacks.
    .filter(root => isReplacing || isToOtherPath || dcosRoots.includes(root) || backup.get(application, root).size > 0)
    .map((root): RestoredInstallation => {
      const [liveZnodes = new Map(), ...otherMembersZnodes] = liveTrees.map(tree => tree.get(application, root))
      return {
        root,
        stopInstruction: root === dcosInstallation?.root ? dcosInstallation.stop : undefined,
        backup: backup.get(application, root),
        live: liveZnodes,
        isLiveDisputed: otherMembersZnodes.some(otherZnodes => !isSameZnodes(liveZnodes, otherZnodes)),
        mode,
        covers: relativePath => isAtOrBelow(joinZnodePath(root, relativePath), top),
        restoreStartPath: isAtOrBelow(root, top) ? '' : top.slice(root === '/' ? 1 : root.length + 1),
      }
    })
  return { installations, unusedCopyRoots: roots.filter(isUnusedCopy) }
}

/** Returns every path that has one of these names as a child, on the way to one of the paths. */
function listRootsOfPaths(paths: readonly string[], ownedNames: readonly string[]): ReadonlySet<string> {
  const namePattern = new RegExp(`/(${ownedNames.join('|')})(?=/|$)`, 'g')
  return new Set(paths.flatMap(path => [...path.matchAll(namePattern)].map(({ index }) => path.slice(0, index) || '/')))
}

const isSameZnodes = (znodes: ApplicationZnodes, b: ApplicationZnodes): boolean =>
  znodes.size === b.size && [...znodes].every(([path, { text }]) => b.has(path) && b.get(path)?.text === text)

const describeCopies = ({ name, mustBeStopped }: Application, copyRoots: readonly string[]): readonly string[] =>
  omitFalse(
    mustBeStopped !== undefined &&
      copyRoots.length > 0 &&
      `${formatShortList(copyRoots)} will be an exact copy of ${name}'s data. Start no server on it that has run since the backup.`,
  )

const formatRoots = (installations: readonly RestoredInstallation[]): string =>
  formatShortList(installations.map(({ root }) => root))

function findRunningRisk(
  application: Application,
  installations: readonly RestoredInstallation[],
  { liveTrees }: ZookeeperRestoreFacts,
): readonly ApplicationRisk[] {
  const { id, name, mustBeStopped } = application
  const listRunningServers = ({ root }: RestoredInstallation) =>
    liveTrees.flatMap(tree => listServers(application, tree.get(application, root)))
  const running = mustBeStopped ? installations.filter(installation => listRunningServers(installation).length > 0) : []
  if (running.length === 0) return []
  const serversText = [...new Set(running.flatMap(listRunningServers))].join(', ')
  return [
    {
      name: getRunningRiskName(id),
      description: `${name} runs on the data in ${formatRoots(running)}: ${serversText}. ${mustBeStopped?.reason}`,
      suggestions: [
        `stop ${name} on these servers, and try again. A killed one is listed until its session expires`,
        suggest`or add:  --accept ${getRunningRiskName(id)}`,
      ],
    },
  ]
}

function askWhetherStopped(
  application: Application,
  installations: readonly RestoredInstallation[],
  isRunningAccepted: boolean,
  options: ApplicationOptions,
): readonly ApplicationRisk[] {
  const { id, name, mustBeStopped } = application
  const unverifiedInstallations =
    mustBeStopped && !isRunningAccepted
      ? installations.filter(
          install => !mustBeStopped.showsServers(install) && !mustBeStopped.wasSeenStopped?.(install, options),
        )
      : []
  if (unverifiedInstallations.length === 0) return []
  const serverNames = [...new Set(unverifiedInstallations.flatMap(({ backup }) => listServers(application, backup)))]
  const serversNote = serverNames.length > 0 ? ` At the time of the backup it had ${serverNames.join(', ')}.` : ''
  return [
    {
      name: getIsStoppedRiskName(id),
      description: `Is ${name} stopped? ZooKeeper does not show whether it uses the data at ${formatRoots(unverifiedInstallations)} now.${serversNote}`,
      suggestions: [suggest`stop ${name} on all its servers, then add:  --accept ${getIsStoppedRiskName(id)}`],
      safeFlag: { name: 'accept', value: getIsStoppedRiskName(id) },
    },
  ]
}

function refuseOpenRisks(risks: readonly ApplicationRisk[], acceptedRisks: readonly AcceptedRisk[]): void {
  const unacceptedRisks = risks.filter(({ name }) => !isAccepted(acceptedRisks, name))
  if (unacceptedRisks.length === 0) return
  const next = uniqueSuggestions(unacceptedRisks.flatMap(({ suggestions }) => suggestions))
  const safeFlags = unacceptedRisks.flatMap(({ safeFlag }) => safeFlag ?? [])
  const safeWays = uniqueSuggestions(unacceptedRisks.flatMap(({ suggestions }) => suggestions.slice(0, 1)))
  throw new DcosctlError('REFUSED', {
    what: unacceptedRisks.map(({ description }) => description),
    state: 'Nothing was changed.',
    next: [...next, ...omitFalse(acceptedRisks.length === 0 && suggest`with --accept, also add:  --reason '…'`)],
    // The whole command never accepts a loss that the operator could avoid.
    ...(safeFlags.length === unacceptedRisks.length && {
      missingFlags: safeFlags,
      briefError: { next: safeWays, ...(safeWays.length < next.length && { seeMore: '--verbose shows other ways.' }) },
    }),
  })
}

function toStoppedApplication(
  application: Application,
  installations: readonly RestoredInstallation[],
  { liveTrees }: ZookeeperRestoreFacts,
  edits: ZnodeEdits | undefined,
): StoppedApplication {
  const { id, name, mustBeStopped } = application
  const counterPath = mustBeStopped?.startCounter
  return {
    id,
    name,
    roots: installations.map(({ root }) => root),
    mayBeUnreadable: liveTrees.length === 0,
    startCounters: installations.flatMap(installation => {
      if (counterPath === undefined) return []
      const path = joinZnodePath(installation.root, counterPath)
      const restoredText =
        edits?.set.find(edit => edit.path === path)?.data ?? getRestoredZnode(installation, counterPath)?.text
      const current = liveTrees.map(tree => tree.get(application, installation.root).get(counterPath)?.text)
      return [{ path, values: [...new Set([...current, restoredText].flatMap(text => parseZnodeCounter(text) ?? []))] }]
    }),
  }
}
