// A guard of what the plan of a drain promises.
import type { Mutation } from '../mutation.ts'

export const deploymentMutations: readonly Mutation[] = [
  {
    name: 'deployments/dead-agent',
    rule: "A drain's plan does not count on the tasks of a dead agent.",
    file: 'src/cluster/discovery/build-services.ts',
    find: ' && !absentNodes.has(node)',
    replace: '',
    tests: ['test/unit/operations/nodes/drain.test.ts'],
    testTitle: 'a dead agent',
  },
]
