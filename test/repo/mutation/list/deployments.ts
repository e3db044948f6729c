// Guards of what `apps apply`, a restore of apps, a drain and `disk --prune` promise.
import type { Mutation } from '../mutation.ts'

const withMarathon = ['test/unit/operations/apps/deploy/with-marathon.test.ts']

export const deploymentMutations: readonly Mutation[] = [
  {
    name: 'deployments/earlier',
    rule: 'A deployment that an earlier call has begun is waited for.',
    file: 'runbooks/deploy-apps.ts',
    find: '|| options.deployingIds?.includes(app.id)',
    replace: '',
    tests: withMarathon,
    testTitle: 'an earlier deployment runs',
  },
  {
    name: 'deployments/resumed',
    rule: 'A stalled deployment is rolled back after a resume too.',
    file: 'src/operations/apps/deploy/put-app.ts',
    find: 'stepContext.nameOf?.(stepContext.part)',
    replace: 'undefined',
    tests: withMarathon,
    testTitle: 'after a resume too',
  },
  {
    name: 'deployments/label',
    rule: 'Scaling after a blue-green deployment keeps the tasks.',
    file: 'src/operations/apps/deploy/put-app.ts',
    find: 'withStartedAtLabelOf(liveApp, definition)',
    replace: 'definition',
    tests: withMarathon,
    testTitle: 'scaling leaves the label',
  },
  {
    name: 'deployments/canary',
    rule: 'A restore does not bring a canary back.',
    file: 'src/operations/restore/plan-marathon.ts',
    find: '!isTemporaryApp(app)',
    replace: 'app',
    tests: withMarathon,
    testTitle: 'a waiting canary',
  },
  {
    name: 'deployments/dead-agent',
    rule: "A drain's plan does not count on the tasks of a dead agent.",
    file: 'src/operations/nodes/plan-drain.ts',
    find: 'mesosTasks.filter(counts)',
    replace: 'mesosTasks',
    tests: ['test/unit/operations/nodes/drain.test.ts'],
    testTitle: 'a dead agent',
  },
]
