// Guards of reboots, zones, hooks and windows.
import type { Mutation } from '../mutation.ts'

export const maintenanceMutations: readonly Mutation[] = [
  {
    name: 'maintain/reboot-once',
    rule: 'A step that is taken up again does not reboot its node again.',
    file: 'src/operations/maintain/steps.ts',
    find: 'stepContext.nameOf?.(stepContext.part) ?? (await',
    replace: '(await',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/control-host',
    rule: 'dcosctl never reboots its own host.',
    file: 'src/operations/maintain/steps.ts',
    find: 'await isControlHost(bootId)',
    replace: 'false',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/last-instance',
    rule: 'No app loses its last healthy instance without an acceptance.',
    file: 'src/operations/maintain/workloads.ts',
    find: 'Math.max(1, minHealthyCount)',
    replace: 'minHealthyCount',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/sdk-plans',
    rule: 'An agent with a task of an SDK service waits for its recovery.',
    file: 'src/operations/maintain/checks.ts',
    find: '!verdict.well',
    replace: 'false',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/kafka-broker',
    rule: 'A replica whose broker is down is not in sync.',
    file: 'src/operations/maintain/kafka.ts',
    find: '!state?.isr.includes(id) ||',
    replace: '!state?.isr.includes(id) &&',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/one-zone',
    rule: 'Agents of two zones are never down together.',
    file: 'src/runs/choose-node.ts',
    find: 'nodesDownInOtherZones.length > 0',
    replace: 'false',
    tests: ['test/unit/operations/maintain/maintain.test.ts'],
  },
  {
    name: 'maintain/window',
    rule: 'No node starts that would not be done by --until.',
    file: 'src/engine/lane.ts',
    find: ' && !isTooLate()',
    replace: '',
    tests: ['test/unit/engine/window.test.ts'],
  },
  {
    name: 'maintain/hooks-from-backup',
    rule: 'A backup brings no hooks.',
    file: 'src/operations/init/from-store.ts',
    find: "yamlDocument.delete('hooks')",
    replace: '',
    tests: ['test/unit/operations/init/from-store.test.ts'],
  },
]
