// Plans the way back from an ensemble's upgrade, from that run's journal.

import { buildEnsembleRollbackPlan, type MemberRollback } from '../../../runbooks/upgrade-ensemble.ts'
import { ignoreMissing, refusedError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { formatOutputTail } from '../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { assertSudoIsOn } from '../../cluster/context/ensemble-kind.ts'
import { isTransientOutage } from '../../cluster/discovery/outage.ts'
import type { RunState } from '../../engine/state.ts'
import type { ProgramSwitch } from '../../plan/actions/member.ts'
import { omitFalse } from '../../plan/builders.ts'
import { applyConsent } from '../../plan/consent.ts'
import { type DcosPlan, parsePlan } from '../../plan/dcos-plan.ts'
import { changeNote, type Note } from '../../plan/notes.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { NodeName } from '../../plan/types.ts'
import { planSettingsRollback } from './configure/plan.ts'
import { findDataThatVersionCannotRead } from './old-version-reads.ts'
import { listSettingsTooNewFor } from './old-version-settings.ts'
import { isServing, type MemberWithRole, sortMembersByRole } from './order.ts'
import { addMemberTimeEstimate, getRepairOptions } from './plan-restart.ts'
import { buildCheckSwitchScript } from './program-scripts.ts'
import { describeLeftOutTrials } from './trial/gates.ts'
import { describeRollbackLimit } from './version-steps.ts'

const holdsVersionScript = readScript(import.meta, 'scripts/holds-version.sh')

interface ChangedMember {
  readonly node: NodeName
  /** The lines that the run has added to zoo.cfg. */
  readonly lines: readonly string[]
  /** The switch of programs, if the run has begun it. */
  readonly switched: (ProgramSwitch & { readonly isFinished: boolean }) | undefined
  /** The switch of programs in the plan, begun or not. */
  readonly planned: ProgramSwitch | undefined
}

/** Returns what the run has begun to change on each member. A step that was only started may be half done. */
function listChangedMembers(plan: DcosPlan, { steps }: RunState): readonly ChangedMember[] {
  const memberLanes = plan.stages.flatMap(({ parts }) =>
    parts.flatMap(part => (part.kind === 'rolling' && part.id === 'members' ? part.lanes : [])),
  )
  const members = memberLanes.map(({ node, parts }): ChangedMember => {
    const begun = parts.filter(part => part.kind === 'step').filter(({ id }) => steps.get(id)?.is !== 'not-started')
    const addedSettingLines = begun.flatMap(({ action }) => (action.type === 'add-settings' ? action.lines : []))
    const [switched] = begun.flatMap(({ id, action }) =>
      action.type === 'switch-programs' ? [{ ...action.programs, isFinished: steps.get(id)?.is === 'finished' }] : [],
    )
    const [planned] = parts.flatMap(lanePart =>
      lanePart.kind === 'step' && lanePart.action.type === 'switch-programs' ? [lanePart.action.programs] : [],
    )
    return { node, lines: addedSettingLines, switched, planned }
  })
  return members.filter(({ switched, lines }) => switched !== undefined || lines.length > 0)
}

/** Returns the way back from an upgrade from an archive, or a change of settings, that has touched a member. */
export function suggestRollback({ run: runName, plan, steps: states }: RunState): Suggestion | undefined {
  if (![...states].some(([stepId, { is }]) => stepId.startsWith('members/') && is !== 'not-started')) return undefined
  if (getRunbookTraits(plan).changesSettings)
    return suggest`or return to the old settings:  dcosctl run rollback ${runName}`
  const keepsOldPrograms = plan.madeFrom?.command === 'upgrade-ensemble' && plan.madeFrom.archive !== null
  return keepsOldPrograms ? suggest`or return to the old version:  dcosctl run rollback` : undefined
}

/** @throws DcosctlError REFUSED */
export async function planEnsembleRollback(ctx: ClusterContext, state: RunState): Promise<DcosPlan> {
  assertSudoIsOn(ctx, 'A rollback')
  const planner = getRunbookTraits(state.plan).changesSettings ? planSettingsRollback : planUpgradeRollback
  // The run's acceptance of an outage holds for its way back. The command asks for any other acceptance.
  return applyConsent(await planner(ctx, state), { accepted: state.plan.accepted, plan: true }, '')
}

async function planUpgradeRollback(ctx: ClusterContext, state: RunState): Promise<DcosPlan> {
  const { run } = state
  const upgradePlan = parsePlan(state.plan)
  if (upgradePlan.madeFrom?.command !== 'upgrade-ensemble' || upgradePlan.cluster.id !== ctx.file.cluster.id)
    throw refusedError(
      `Run ${run} can't be undone: it is neither an upgrade of this ensemble, nor a change of its settings, nor a restore of all its files.`,
      suggest`see all runs:  dcosctl run list`,
    )
  if (upgradePlan.madeFrom.archive === null)
    throw refusedError(
      `Run ${run} has used your install command, so dcosctl has not kept the old programs.`,
      suggest`install them again on one member at a time, and then:  dcosctl node restart MEMBER --accept other-release --reason '…'`,
    )

  const changedMembers = listChangedMembers(upgradePlan, state).filter(({ node }) =>
    listMasterNames(ctx).includes(node),
  )
  const { memberRollbacks, unknownVersionNodes } = await planMemberRollbacks(ctx, run, changedMembers)
  const isRunOpen = state.status.is === 'paused' || state.status.is === 'running'
  if (memberRollbacks.length === 0)
    throw refusedError(
      `No member ${unknownVersionNodes.length > 0 ? 'that can be asked ' : ''}has anything of run ${run} to roll back.`,
      isRunOpen
        ? suggest`end that run:  dcosctl run abandon --reason '…'`
        : suggest`to undo an earlier upgrade, name its run; see them:  dcosctl run list`,
    )

  const nodesToSwitch = memberRollbacks.filter(({ programs }) => programs).map(({ node }) => node)
  const notes = omitFalse<Note>(
    isRunOpen && `Run ${run} is abandoned first.`,
    changeNote('Only programs and settings go back. The data stays as it is now.'),
    ...describeRollbackLimits(memberRollbacks),
    ...(await describeLeftOutTrials(ctx, nodesToSwitch)),
  )

  const { to } = upgradePlan.madeFrom
  const ahead = await listUpgradedByOtherRun(ctx, changedMembers, to)
  const warnings = omitFalse(
    unknownVersionNodes.length > 0 &&
      `The added settings stay on ${formatFullList(unknownVersionNodes)}, whose version can't be found out now. Roll back ${run} again later.`,
    ahead.length > 0 &&
      `Still on ${to}, from another run: ${formatFullList(ahead)}. Find that run with \`dcosctl run list\`, and roll it back by its name. A member that has joined since has no old programs.`,
  )

  const rollbackNodes = memberRollbacks.map(({ node }) => node)
  const rollout = await getRepairOptions(ctx, rollbackNodes)
  return addMemberTimeEstimate(buildEnsembleRollbackPlan(memberRollbacks, { run, notes, warnings }, rollout), rollout)
}

/** Returns each member's way back, in the order of their restarts, and the members whose version can't be found out. */
async function planMemberRollbacks(
  ctx: ClusterContext,
  run: string,
  changedMembers: readonly ChangedMember[],
): Promise<{ readonly memberRollbacks: readonly MemberRollback[]; readonly unknownVersionNodes: readonly NodeName[] }> {
  const memberRollbacks: MemberRollback[] = []
  const unknownVersionNodes: NodeName[] = []
  const changedNames = changedMembers.map(({ node }) => node)

  for (const member of await sortMembersByRole(ctx, changedNames)) {
    const { node } = member
    const { lines = [], switched, planned } = changedMembers.find(changedMember => changedMember.node === node) ?? {}
    if (switched) {
      const isBackAlready = switched.isFinished && member.version === switched.from.version
      if (isBackAlready) continue
      memberRollbacks.push({ node, lines, programs: await planReverseSwitch(ctx, run, member, switched) })
      continue
    }

    // This run has only added settings here. If a later run has upgraded the member, it still needs them.
    const isOnOldVersion = planned && (await hasOldVersion(ctx, member, planned))
    if (isOnOldVersion === undefined) unknownVersionNodes.push(node)
    else if (isOnOldVersion) memberRollbacks.push({ node, lines, programs: undefined, isDown: !isServing(member) })
  }
  return { memberRollbacks, unknownVersionNodes }
}

/** @throws DcosctlError REFUSED if the member runs a third version, or the old one could not start there any more */
async function planReverseSwitch(
  ctx: ClusterContext,
  run: string,
  { node, version: runningVersion }: MemberWithRole,
  { home, isLink, from: oldRelease, to: newRelease }: ProgramSwitch,
): Promise<ProgramSwitch> {
  if (runningVersion !== undefined && runningVersion !== oldRelease.version && runningVersion !== newRelease.version)
    throw refusedError(
      `${node} runs ${runningVersion} now, not the ${newRelease.version} of run ${run}.`,
      suggest`roll back the later upgrade first; see:  dcosctl run list`,
    )

  const unreadableReason = await findDataThatVersionCannotRead(ctx, node, oldRelease.version)
  if (unreadableReason !== undefined)
    throw refusedError(
      `${oldRelease.version} can no longer read the data of ${node}: ${unreadableReason}.`,
      suggest`stay on ${newRelease.version}; or set up a new ensemble with ${oldRelease.version}, and restore into it:  dcosctl restore latest --only zookeeper --config new.yaml`,
    )
  assertVersionReadsSettings(ctx, node, oldRelease.version)

  const reverseSwitch = { home, isLink, from: newRelease, to: oldRelease }
  await assertCanSwitch(ctx, node, reverseSwitch)
  return reverseSwitch
}

function describeRollbackLimits(memberRollbacks: readonly MemberRollback[]): ReadonlySet<string> {
  const reversals = memberRollbacks.map(({ programs }) => programs).filter(programs => programs !== undefined)
  return new Set(
    reversals.map(({ from, to }) => `A rollback is possible ${describeRollbackLimit(to.version, from.version)}.`),
  )
}

/** Returns the members that run the new version although this run has not switched their programs. */
async function listUpgradedByOtherRun(
  ctx: ClusterContext,
  changedMembers: readonly ChangedMember[],
  newVersion: string,
): Promise<readonly NodeName[]> {
  const untouched = listMasterNames(ctx).filter(
    candidate => !changedMembers.some(({ node, switched }) => node === candidate && switched),
  )
  const members = await sortMembersByRole(ctx, untouched)
  return members.filter(({ version }) => version === newVersion).map(({ node }) => node)
}

/** Asks the member's disk if its server does not tell. Returns undefined if that fails too. */
async function hasOldVersion(
  ctx: ClusterContext,
  { node, version: runningVersion }: MemberWithRole,
  { home, from: oldRelease }: ProgramSwitch,
): Promise<boolean | undefined> {
  if (runningVersion !== undefined) return runningVersion === oldRelease.version

  const variables = { home, version: oldRelease.version }
  const runOptions = { purpose: 'finding its version', runAs: 'root', variables, timeoutMs: 60_000 } as const
  const versionCheckPromise = ctx.hosts.host(node).then(host => host.run(holdsVersionScript, runOptions))
  const { exit } = (await ignoreMissing(versionCheckPromise, isTransientOutage)) ?? {}
  if (exit === 0) return true
  if (exit === 1) return false
  return undefined
}

function assertVersionReadsSettings(ctx: ClusterContext, node: NodeName, version: string): void {
  const setup = ctx.setupAtLogin?.get(node)
  const problems = setup ? listSettingsTooNewFor(version, setup) : []
  if (problems.length > 0)
    throw refusedError(
      `${node} can't be rolled back with its settings: ${problems.join('; ')}.`,
      'change those settings on every member, and repeat this command',
    )
}

async function assertCanSwitch(ctx: ClusterContext, node: NodeName, programSwitch: ProgramSwitch): Promise<void> {
  const runOptions = { purpose: 'checking its folders', runAs: 'root', timeoutMs: 60_000 } as const
  const { exit, stderr } = await (await ctx.hosts.host(node)).run(buildCheckSwitchScript(programSwitch), runOptions)
  if (exit !== 0) throw refusedError(`${node} can't be rolled back: ${formatOutputTail(stderr)}.`)
}
