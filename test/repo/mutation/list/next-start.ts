// Guards that keep a restart from ending tasks, and from stopping a node that can't start again.
import type { Mutation } from '../mutation.ts'

const canStart = ['test/unit/cluster/gates/can-start.test.ts']
const tasks = ['test/unit/cluster/gates/tasks.test.ts']

export const nextStartMutations: readonly Mutation[] = [
  {
    name: 'next-start/identity',
    rule: 'No agent is stopped that Mesos would refuse afterwards.',
    file: 'src/cluster/next-start/agent-identity.ts',
    find: 'const changes = info ?',
    replace: 'const changes = false ?',
    tests: canStart,
  },
  {
    name: 'next-start/units',
    rule: "No node is stopped whose units can't start.",
    file: 'src/cluster/next-start/next-start.ts',
    find: 'findUnitStartProblems(mesos.probes, unit, reinstalls)',
    replace: '[]',
    tests: canStart,
  },
  {
    name: 'next-start/foreign-variables',
    rule: "Root runs no command with the variables of a service's user.",
    file: 'src/cluster/next-start/unit-problems.ts',
    find: "variableName === 'ENABLE_CHECK_TIME'",
    replace: 'variableName',
    tests: canStart,
  },
  {
    name: 'next-start/changed-since-start',
    rule: 'A running process proves only the settings that it has read.',
    file: 'src/cluster/next-start/since-start.ts',
    find: ' || (await hasUnitChanged(probes, unit))',
    replace: '',
    tests: canStart,
  },
  {
    name: 'next-start/tasks-unasked',
    rule: 'A plan that ends tasks needs an acceptance.',
    file: 'src/operations/upgrade/task-loss.ts',
    find: 'if (flags.savedPlan) return listNote',
    replace: 'if (true) return listNote',
    tests: tasks,
  },
  {
    name: 'next-start/later-tasks',
    rule: 'An acceptance covers only the tasks that the plan named.',
    file: 'src/plan/facts/tasks.ts',
    find: ' && frameworkTaskIds.ids.includes(id)',
    replace: '',
    tests: tasks,
  },
  {
    name: 'next-start/override-of-what-was-seen',
    rule: 'An override ends no task of a framework that the pause did not name.',
    file: 'src/engine/gate.ts',
    find: 'accepted.has(name)',
    replace: 'accepted.size > 0',
    tests: ['test/unit/engine/gate.test.ts'],
  },
  {
    name: 'next-start/lost-tasks',
    rule: 'A run that has lost a task does not finish by itself.',
    file: 'src/runs/rollout/tasks-kept-gate.ts',
    find: 'if (unacceptedLostTasks.length > 0)',
    replace: 'if (false)',
    tests: tasks,
  },
]
