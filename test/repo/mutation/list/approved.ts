import type { Mutation } from '../mutation.ts'

const engine = ['test/unit/engine/planned-stop.test.ts']
const approved = ['test/unit/runs/approved.test.ts']
const losses = ['test/unit/plan/larger-losses.test.ts']

/** What holds a run to its change ticket. */
export const approvedMutations: readonly Mutation[] = [
  {
    name: 'approved/masters-stop',
    rule: 'No agent begins before the planned stop after the masters.',
    file: 'src/engine/engine.ts',
    find: "findPlannedStop(driver.state, 'masters', id)",
    replace: 'undefined',
    tests: engine,
  },
  {
    name: 'approved/one-canary',
    rule: 'Until the planned stop after the canaries, nodes go one at a time.',
    file: 'src/engine/rolling.ts',
    find: 'awaitsPlannedStop || ',
    replace: '',
    tests: engine,
  },
  {
    name: 'approved/masters-fit',
    rule: 'The masters begin only if all of them fit into the window.',
    file: 'src/engine/window.ts',
    find: 'laneCount * laneSeconds',
    replace: 'laneSeconds',
    tests: engine,
  },
  {
    name: 'approved/masters-finish',
    rule: 'A window holds back no master once one has begun.',
    file: 'src/engine/window.ts',
    find: 'rolling.lanes.some(lane => hasLaneBegun(state, lane))',
    replace: 'false',
    tests: engine,
  },
  {
    name: 'approved/window',
    rule: 'A saved plan keeps its window.',
    file: 'src/runs/rollout/window.ts',
    find: 'untilFlag ?? saved ??',
    replace: 'untilFlag ??',
    tests: approved,
  },
  {
    name: 'approved/plan-file',
    rule: 'A plan file is compared like --expect-plan.',
    file: 'src/runs/saved-plan.ts',
    find: '...listUnapproved(savedPlan, freshPlan)',
    replace: '',
    tests: approved,
  },
  {
    name: 'approved/lost-hook',
    rule: 'A hook without its command pauses the run.',
    file: 'src/runs/rollout/hooks.ts',
    find: 'missing.length > 0',
    replace: 'false',
    tests: approved,
  },
  {
    name: 'approved/extent',
    rule: 'An accepted risk is compared by its extent.',
    file: 'src/plan/expected-plan.ts',
    find: '[...notes, ...accepted]',
    replace: 'notes',
    tests: losses,
  },
]
