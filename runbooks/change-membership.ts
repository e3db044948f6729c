// Adds servers to an ensemble and removes them: the steps and gates of each move.

import { formatFullList } from '../src/base/text/format.ts'
import type { InstallationCopy, MemberEdit } from '../src/plan/actions/membership.ts'
import type { Action } from '../src/plan/actions.ts'
import { forbidOverride, gate, lane, nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { Check, IsDeadCheck, MemberPorts } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { listRollouts } from '../src/plan/estimate.ts'
import {
  applyMove,
  causesOutage,
  listLeaderLists,
  listListsDuring,
  listOutgoingVoters,
  listRunning,
  type MembershipMove,
} from '../src/plan/facts/membership-moves.ts'
import { isVoter, listNames } from '../src/plan/facts/server-list.ts'
import { type Note, toPlanNotes } from '../src/plan/notes.ts'
import type { ServerList } from '../src/plan/server-lines.ts'
import type { Gate, NodeName, PlanPart, Stage, Step } from '../src/plan/types.ts'
import { oneNodeAtATime } from './common.ts'
import {
  buildCommonMemberPlanFields,
  editClusterFileStep,
  type InstallCommand,
  keepsReleaseGate,
  type MemberRolloutOptions,
  trialStage,
} from './member-by-member.ts'
import { installZookeeperUnitStep } from './restore-zookeeper.ts'
import { describeRollout, rollout } from './rollout.ts'

export interface NewMachine {
  readonly node: NodeName
  readonly copy: InstallationCopy
  readonly install: InstallCommand | undefined
}

export interface MembershipOptions extends MemberRolloutOptions {
  readonly title: string
  readonly notes: readonly Note[]
  readonly backupSteps: readonly PlanPart<Action, Check>[]
  readonly donorNode: NodeName
  readonly newMachines: readonly NewMachine[]
  /** The entries of the cluster file that are new or change. */
  readonly editsByNode: ReadonlyMap<NodeName, MemberEdit>
  /** For each old machine that dcosctl can't stop, since it can't log in to it. */
  readonly deadChecks: readonly IsDeadCheck[]
  /** The only server, if it has no id yet. */
  readonly standaloneNode: NodeName | undefined
  /** The ports on which the members that stay listen now. */
  readonly memberPorts: MemberPorts
}

type Stages = readonly Stage<Action, Check>[]

export function buildMembershipPlan(moves: readonly MembershipMove[], options: MembershipOptions): DcosPlan {
  const [firstMove, lastMove] = [moves.at(0), moves.at(-1)]
  if (!firstMove || !lastMove) throw new Error('a change of members has at least one move')
  const { timeouts, newMachines, editsByNode, standaloneNode } = options
  const runningNodesBefore = listRunning(firstMove.before)
  const runningNodesAfter = listRunning(applyMove(lastMove.before, lastMove))
  const isInMove = (moveKind: MembershipMove['kind'], node: NodeName) =>
    moves.some(move => move.kind === moveKind && move.nodes.includes(node))
  const stoppingNodes = runningNodesBefore.filter(node => isInMove('restart', node) || isInMove('retire', node))
  const stopCheck = { type: 'members-ready', members: stoppingNodes, room: 0, listsMayDiffer: true } as const
  const moveStages = moves.flatMap((move, index) =>
    stageBuilders[move.kind](`${move.kind}-${index + 1}`, move, options),
  )
  return describeRollout(
    options,
    { canaries: listRollouts({ stages: moveStages }).findLast(({ lanes }) => lanes.length > 0)?.id },
    {
      ...buildCommonMemberPlanFields(options),
      runbook: 'change-membership',
      title: options.title,
      notes: toPlanNotes(options.notes),
      stages: nonEmptyStages(
        stage('preflight', 'Check the hosts', [
          ...(stoppingNodes.length > 0 ? [gate('ready', 'ZooKeeper can be stopped', stopCheck, timeouts.cluster)] : []),
          ...options.noUnitNodes.map(installZookeeperUnitStep),
        ]),
        trialStage(runningNodesBefore.filter(node => isInMove('restart', node)).map(node => ({ node }))),
        stage('backup', 'Take a backup', options.backupSteps),
        ...newMachines.map(newMachine => buildInstallStage(newMachine, options)),
        ...moveStages,
        stage('after', 'Check the ensemble', [
          ...[...editsByNode.keys()]
            .filter(node => !isInMove('start', node) && node !== standaloneNode)
            .flatMap(node => editSteps(node, options)),
          listsGate(runningNodesAfter, [lastMove.list], options),
          inSyncGate(runningNodesAfter, lastMove.list, options),
          samePortsGate(options),
        ]),
      ),
    },
  )
}

function buildInstallStage({ node, copy, install }: NewMachine, options: MembershipOptions): Stage<Action, Check> {
  const { donorNode, timeouts } = options
  const requiredFilesCheck = { type: 'machine-has-files', node, paths: copy.requiredFiles } as const
  return stage(`install-${node}`, `Set up ${node}`, [
    ...(install
      ? [
          emptyGate('unused', node, options),
          step('install', 'Install ZooKeeper', { type: 'install-zookeeper', node, ...install }),
        ]
      : []),
    emptyGate('empty', node, options),
    keepsReleaseGate(donorNode, options),
    step('copy', `Copy the installation of ${donorNode}`, { type: 'copy-installation', node, donor: donorNode, copy }),
    ...omitFalse(
      copy.requiredFiles.length > 0 &&
        gate('files', `${node} has the files that are not copied`, requiredFilesCheck, timeouts.cluster),
    ),
  ])
}

const stageBuilders: Record<
  MembershipMove['kind'],
  (stageId: string, move: MembershipMove, options: MembershipOptions) => Stages
> = {
  start: (stageId, { nodes: [newNode = ''], list, before: oldState }, options) => {
    const nodes = [...listRunning(oldState), newNode]
    const stageTitle = isVoter(list, newNode) ? `Start ${newNode}` : `Let ${newNode} fetch the data, without a vote`
    return [
      stage(stageId, stageTitle, [
        emptyGate('empty', newNode, options),
        step('start', `Start ${newNode}`, { type: 'set-server-list', node: newNode, list, donor: options.donorNode }),
        canElectGate(nodes, list, options),
        ...(isVoter(list, newNode)
          ? [sameAsModelGate(newNode, false, options)]
          : [
              forbidOverride('An empty voter can elect a leader that lacks writes.', inSyncGate(nodes, list, options)),
              sameAsModelGate(newNode, true, options),
              ...editSteps(newNode, options),
            ]),
      ]),
    ]
  },
  restart: buildRestartStages,
  reconfig: (stageId, move, options) => {
    const { nodes, list: newServerList, before: oldState } = move
    // After an abandoned run, `before.list` may have the new server already.
    const oldServerList = listLeaderLists(move).at(-1) ?? oldState.list
    return [
      stage(stageId, `Change the list to ${describeList(newServerList)}`, [
        canElectGate(nodes, newServerList, options),
        step('reconfig', 'Send reconfig', { type: 'reconfig', nodes, from: oldServerList, to: newServerList }),
        listsGate(nodes, [newServerList], options),
        inSyncGate(nodes, newServerList, options),
      ]),
    ]
  },
  retire: (stageId, { nodes, list: newServerList, before: oldState }, options) =>
    nodes.map(node => {
      const remainingNodes = listRunning(oldState).filter(nodeName => listNames(newServerList).includes(nodeName))
      const freedId = oldState.list.find(({ name }) => name === node)?.id ?? 0
      const expectedLists = oldState.listsByNode.get(remainingNodes[0] ?? '') ?? []
      return stage(`${stageId}-${node}`, `Retire ${node}`, [
        listsGate(remainingNodes, expectedLists, options),
        findStillDeadGate(node, options) ?? step('retire', `Stop and disable ${node}`, { type: 'retire-server', node }),
        step('file', `Remove ${node} from the cluster file`, { type: 'edit-cluster-file', node, edit: null, freedId }),
        // Up to its stop, it may have been one of the few that have a write.
        inSyncGate(remainingNodes, newServerList, options),
      ])
    }),
}

/** No gate stands before the rollout, since a resume would ask it again while the lists differ. */
function buildRestartStages(stageId: string, move: MembershipMove, options: MembershipOptions): Stages {
  const { list, before: oldState, isPromotion } = move
  const { timeouts } = options
  const nodes = listRunning(oldState)
  const buildParts = (node: NodeName, restartStep: Step<Action>, newServerList: ServerList) => [
    // The machine that had its id must not vote beside it.
    ...omitFalse(findStillDeadGate(node, options) ?? false),
    listsGate(nodes, listListsDuring(move), options),
    keepsReleaseGate(node, options),
    canElectGate(nodes, list, options),
    gate(
      'can-stop',
      `${node} can stop: it is down, or the others are in sync`,
      { type: 'server-can-stop', node, nodes, lists: listLeaderLists(move), isOutageAccepted: causesOutage(move) },
      timeouts.cluster,
    ),
    restartStep,
    // A server that was alone may have an id now, without which no login knows it.
    ...(oldState.list.length === 1 ? list.flatMap(({ name }) => editSteps(name, options)) : []),
    gate(
      'joined',
      `${node} is in sync, or waits for the others to get its list`,
      { type: 'server-has-joined', node, nodes, list: newServerList },
      { ...timeouts.master, every: 1 },
    ),
  ]
  const handOverStages = listOutgoingVoters(move).map(node => {
    const restartAction = { type: 'set-server-list', node, list: oldState.list, onlyIfLeading: true } as const
    const restart = step('restart', `Restart ${node} if it leads`, restartAction)
    return stage(`${stageId}-${node}`, `Let another server than ${node} lead`, buildParts(node, restart, oldState.list))
  })
  const restartLanes = move.nodes.map(node =>
    lane(node, buildParts(node, step('restart', `Restart ${node}`, { type: 'set-server-list', node, list }), list)),
  )
  const nodesToCheckInSync = nodes.filter(node => move.nodes.includes(node) || hasSameRole(move, node))
  return [
    ...handOverStages,
    stage(
      stageId,
      isPromotion
        ? `Give ${move.nodes[0]} its ${isVoter(list, move.nodes[0] ?? '') ? 'vote' : 'role'}`
        : `Change the list to ${describeList(list)}`,
      [
        rollout(`members-${stageId}`, 'Restarts', oneNodeAtATime('by-rank', timeouts.cluster), restartLanes, options),
        ...(isPromotion ? [] : [inSyncGate(nodesToCheckInSync, list, options)]),
      ],
    ),
  ]
}

/** True if a server that the move does not restart has the role already that the new list gives it. */
const hasSameRole = ({ before: oldState, list: newList }: MembershipMove, node: NodeName): boolean =>
  listNames(newList).includes(node) &&
  (oldState.listsByNode.get(node) ?? []).every(ownServerList => isVoter(ownServerList, node) === isVoter(newList, node))

const describeList = (list: ServerList): string =>
  formatFullList(list.map(({ name, weight, isObserver }) => (weight === 0 || isObserver ? `${name} (no vote)` : name)))

function editSteps(node: NodeName, { editsByNode }: MembershipOptions): readonly Step<Action>[] {
  const memberEdit = editsByNode.get(node)
  return memberEdit ? [editClusterFileStep(node, memberEdit)] : []
}

const emptyGate = (gateId: string, node: NodeName, { timeouts }: MembershipOptions): Gate<Check> =>
  forbidOverride(
    'Its data could replace that of the ensemble.',
    gate(gateId, `${node} has no data`, { type: 'machine-is-empty', node }, { ...timeouts.cluster, steady: 0 }),
  )

function findStillDeadGate(node: NodeName, { deadChecks, timeouts }: MembershipOptions): Gate<Check> | undefined {
  const check = deadChecks.find(candidate => candidate.node === node)
  return check && gate('dead', `The old server ${node} is still dead`, check, { ...timeouts.cluster, steady: 0 })
}

function sameAsModelGate(
  node: NodeName,
  serves: boolean,
  { donorNode: model, nextReleases, timeouts }: MembershipOptions,
): Gate<Check> {
  const acceptedRelease = nextReleases?.acceptedByNode.get(model)
  return gate(
    'same',
    `${node} runs as ${model} does`,
    { type: 'same-as-model', node, model, serves, ...(acceptedRelease !== undefined && { acceptedRelease }) },
    { ...timeouts.cluster, within: 0, steady: 0 },
  )
}

const samePortsGate = ({ memberPorts, timeouts }: MembershipOptions): Gate<Check> =>
  gate(
    'same-ports',
    'The members that stay listen on the ports that they had',
    { type: 'same-ports', members: memberPorts },
    { ...timeouts.cluster, steady: 0 },
  )

const listsGate = (
  nodeNames: readonly NodeName[],
  allowedServerLists: readonly ServerList[],
  { timeouts }: MembershipOptions,
): Gate<Check> =>
  forbidOverride(
    'Servers with other lists could form a second quorum.',
    gate(
      'lists',
      'The servers have the lists of the plan',
      { type: 'servers-have-lists', nodes: nodeNames, lists: allowedServerLists },
      { ...timeouts.cluster, steady: 0 },
    ),
  )

const canElectGate = (nodes: readonly NodeName[], list: ServerList, { timeouts }: MembershipOptions): Gate<Check> =>
  gate(
    'can-lead',
    'Every member would survive an election',
    { type: 'servers-can-elect', nodes, list },
    { ...timeouts.cluster, steady: 0 },
  )

const inSyncGate = (nodes: readonly NodeName[], serverList: ServerList, { timeouts }: MembershipOptions): Gate<Check> =>
  gate(
    'in-sync',
    `${formatFullList(nodes)} are in sync, and have the same data`,
    { type: 'servers-in-sync', nodes, list: serverList },
    { ...timeouts.master, every: 1 },
  )
