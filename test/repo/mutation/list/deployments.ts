// Guards of the instances and the data of apps.
import type { Mutation } from '../mutation.ts'

const guardsIn =
  (file: string, test: string) =>
  (name: string, rule: string, find: string, replace: string): Mutation => ({
    name: `deployments/${name}`,
    rule,
    file: `src/${file}`,
    find,
    replace,
    tests: [`test/unit/${test}.test.ts`],
  })

const steps = guardsIn('operations/apps/lowering/lower-in-steps.ts', 'operations/apps/lowering/lowering')
const assess = guardsIn('operations/apps/lowering/assess.ts', 'operations/apps/lowering/lowering')
const groupBy = guardsIn('operations/apps/deploy/refuse-group-by.ts', 'operations/apps/group-by')
const groupByGate = guardsIn('cluster/gates/marathon/group-by.ts', 'operations/apps/group-by')
const leftData = guardsIn('operations/apps/left-data.ts', 'operations/apps/left-data')

export const deploymentMutations: readonly Mutation[] = [
  steps('in-steps', 'A count goes down in steps while instances wait.', 'if (keptCount > 0)', 'if (false)'),
  steps('stalled-step', 'No step follows one that has not healed.', 'else if (!mayGoDown &&', 'else if (false &&'),
  steps('scaled-by-others', "Steps don't undo another's scaling.", '!== expectedCount', '< 0'),
  assess('lowering-outage', 'An outage by a lower count needs its name.', 'if (isOutage)', 'if (false)'),
  groupBy('group-by-plan', 'No plan deploys GROUP_BY without a number.', 'Launches(apps,', 'Launches([],'),
  groupBy('group-by-step', 'No step deploys GROUP_BY without a number.', 'ids.length === 0', 'true'),
  groupByGate('group-by-target', "An upgrade asks about its target's Marathon.", 'targetVersion === undefined', 'true'),
  leftData(
    'silent-agent',
    'A folder is local unless its agent says otherwise.',
    'disk.\n    return []',
    'disk.\n    return folders',
  ),
  {
    name: 'deployments/dead-agent',
    rule: "A drain's plan does not count on the tasks of a dead agent.",
    file: 'src/cluster/discovery/marathon/build-services.ts',
    find: ' && !absentNodes.has(node)',
    replace: '',
    tests: ['test/unit/operations/nodes/drain.test.ts'],
    testTitle: 'a dead agent',
  },
]
