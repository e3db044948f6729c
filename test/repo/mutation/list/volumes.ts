// Guards that keep a restore from destroying persistent volumes.
import type { Mutation } from '../mutation.ts'

const restore = 'src/operations/restore'
const comparison = 'src/cluster/dcos/volumes.ts'
const decision = `${restore}/volumes/decide.ts`
const tests = 'test/unit/operations/restore'
const [compare, guards, plans] = ['compare', 'guards', 'plans'].map(name => `${tests}/volumes/${name}.test.ts`)
const recovery = 'test/unit/operations/recover/plan.test.ts'

const of = (name: string, rule: string, file: string, find: string, replace: string, test = ''): Mutation => ({
  name: `volumes/${name}`,
  rule,
  file,
  find,
  replace,
  tests: [test],
})

export const volumeMutations: readonly Mutation[] = [
  of(
    'app',
    'A volume whose app the root group lacks is destroyed.',
    comparison,
    'kindByApp.get(owner)',
    "('app' as const)",
    compare,
  ),
  of(
    'definition',
    'A mirror that deletes a definition destroys the volumes of that app.',
    comparison,
    'definitions.filter(stays)',
    'definitions',
    compare,
  ),
  of('copy', "A copy of Marathon's state saves no volume.", comparison, '!usualIds.has(frameworkId)', 'true', compare),
  of(
    'sdk-role',
    'An SDK service destroys the volumes of its role that have no framework id.',
    comparison,
    'roles.has(role) ||',
    '',
    compare,
  ),
  of(
    'sdk-failed',
    'The volume of a replaced SDK task is destroyed.',
    'src/cluster/dcos/scheduler-znodes.ts',
    "'permanently-failed'",
    "'other'",
    compare,
  ),
  of(
    'unknown',
    'An agent that does not answer makes the loss unknown.',
    comparison,
    'unasked: hasVolumes ?',
    'unasked: false ?',
    guards,
  ),
  of(
    'no-leader',
    'Without a leader, the agents are asked.',
    `${restore}/volumes/survey.ts`,
    'return { ...seen, silent',
    'return { ...seen, volumes: [], silent',
    guards,
  ),
  of(
    'refusal',
    'The loss of a volume needs an acceptance.',
    decision,
    'if (!isOnlyShown) throw',
    'if (false) throw',
    guards,
  ),
  of(
    'cannot-keep',
    '--keep-volumes is refused where no agent can be deactivated in time.',
    decision,
    ' && !keepObstacle',
    '',
    guards,
  ),
  of(
    'gate',
    'A volume that is newer than the plan pauses the run.',
    `${restore}/volumes/volumes-kept.ts`,
    'if (lost.length > 0)',
    'if (false)',
    guards,
  ),
  of(
    'gate-silent',
    'The gate does not pass without an answer.',
    `${restore}/volumes/volumes-kept.ts`,
    'silentNodes.length === 0',
    'true',
    guards,
  ),
  of(
    'whole',
    'A whole restore asks about volumes.',
    `${restore}/zookeeper/dcos-target.ts`,
    'hasAgents: true,',
    '',
    plans,
  ),
  of(
    'path',
    'A restore by path asks about volumes.',
    `${restore}/subtree/plan-subtree.ts`,
    'dcosFacts && touchesScheduler',
    'false',
    plans,
  ),
  of(
    'recover',
    'A recovery deactivates the agents before Marathon starts.',
    'runbooks/recover.ts',
    'keepVolumesParts(options.volumes,',
    'keepVolumesParts(undefined,',
    recovery,
  ),
  of(
    'rollback',
    'A rollback activates no agent that keeps a newer volume.',
    `${restore}/zookeeper/plan-zookeeper.ts`,
    '!volumes?.keptOn.includes(id)',
    'true',
    plans,
  ),
  of(
    'activate',
    '`node activate` is refused for an agent that keeps a volume.',
    'src/operations/nodes/plan-drain.ts',
    'findKeptVolumes(ctx, held)',
    'findKeptVolumes(ctx, [])',
    guards,
  ),
  of(
    'not-loaded',
    'The running Marathon must know the volume too.',
    `${restore}/volumes/survey.ts`,
    ', ...notLoaded]',
    ']',
    guards,
  ),
  of(
    'registry',
    'A restored registry activates no agent that keeps a volume.',
    `${restore}/replicated-log/plan-replicated-log.ts`,
    '(isDeactivated || !hasLeader)',
    'false',
    plans,
  ),
  of(
    'ensemble',
    "On an ensemble, Marathon's znodes show the volumes.",
    `${restore}/applications/marathon.ts`,
    'knowsAgents ? []',
    'true ? []',
    `${tests}/applications/other-applications.test.ts`,
  ),
  of(
    'apps',
    'A restore counts only the tasks that Marathon knows.',
    `${restore}/zookeeper/apps-restarted.ts`,
    'isServing && knownIds.has(id)',
    'isServing',
    plans,
  ),
]
