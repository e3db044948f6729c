// Whether a saved plan still is the one that would be made now: what is asked anew may differ, nothing else.
import { describe, expect, test } from 'vitest'
import { buildUpgradePlan } from '../../../runbooks/upgrade.ts'
import { listPlanDifferences } from '../../../src/plan/compare.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { factsOf, optionsFor, type Topology } from '../runbooks/facts.ts'

const planFor = (topology: Topology): DcosPlan => buildUpgradePlan(factsOf(topology), optionsFor(factsOf(topology)))
const plan = planFor({ masters: 3, agents: 4 })

/** As somebody would who edits the file; read back as `upgrade PLANFILE` reads it. */
const edited = (change: (text: string) => string): DcosPlan => {
  const text = JSON.stringify(plan)
  const other = change(text)
  expect(other).not.toBe(text)
  return parsePlan(JSON.parse(other))
}
const stagesOf = ({ stages }: DcosPlan) => stages

describe('a saved plan still holds', () => {
  test('when nothing has changed', () => {
    expect(listPlanDifferences(parsePlan(JSON.parse(JSON.stringify(plan))), plan)).toEqual([])
  })

  test('when other masters lead, so that the order and the backup’s sources are others', () => {
    const now = planFor({ masters: 3, agents: 4, leads: { zookeeper: 'm3', marathon: 'm2', mesos: 'm2' } })

    expect(JSON.stringify(now)).not.toBe(JSON.stringify(plan))
    expect(listPlanDifferences(plan, now)).toEqual([])
  })

  test('when an app lacks tasks that it had', () => {
    const facts = factsOf({ masters: 3, agents: 4 })
    const apps = [{ id: '/web', instances: 3, running: 1, unhealthy: 0 }]
    const now = buildUpgradePlan({ ...facts, marathon: { ...facts.marathon, apps } }, optionsFor(facts))

    expect(JSON.stringify(now)).not.toBe(JSON.stringify(plan))
    expect(listPlanDifferences(plan, now)).toEqual([])
  })

  test('when some nodes have been upgraded meanwhile', () => {
    expect(listPlanDifferences(plan, planFor({ masters: 3, agents: 4, upgraded: ['m2'] }))).toEqual([])
  })
})

describe('the new plan is the one that runs, so that a saved one still holds', () => {
  test('when titles, notes or names of stages were reworded', () => {
    const words = /"(title|text)":"[^"]*"/g
    const reworded = edited(text => text.replace(words, '"$1":"Other words"'))

    expect(
      listPlanDifferences(
        { ...reworded, stages: stagesOf(reworded).map((stage, at) => ({ ...stage, id: `stage-${at}` })) },
        plan,
      ),
    ).toEqual([])
  })

  test('when its release had fewer checks, asked fewer nodes, or waited longer', () => {
    const withoutGates = stagesOf(plan).map(stage => ({
      ...stage,
      parts: stage.parts.filter(({ kind }) => kind !== 'gate'),
    }))

    expect(listPlanDifferences({ ...plan, stages: withoutGates }, plan)).toEqual([])
    for (const [from, to] of [
      ['"others":["m2","m3"]', '"others":["m2"]'],
      ['"within":900', '"within":999'],
    ] as const)
      expect(
        listPlanDifferences(
          edited(text => text.replaceAll(from, to)),
          plan,
        ),
      ).toEqual([])
  })
})

describe('a saved plan is refused', () => {
  test('when a node came or went', () => {
    expect(listPlanDifferences(plan, planFor({ masters: 3, agents: 5 })).join()).toContain('a5 is not in the plan')
  })

  test('when it lets more agents down at once, has other canaries, or forgives more failures', () => {
    for (const [from, to, message] of [
      ['"atMost":2', '"atMost":4', 'agents: at most is 4 in the plan, and would be 2 now'],
      ['"canaries":1', '"canaries":0', 'agents: canaries is 0 in the plan, and would be 1 now'],
      ['"soak":300', '"soak":0', 'agents: soak is 0 in the plan, and would be 300 now'],
      ['"failures":0', '"failures":9', 'agents: budget: failures is 9 in the plan, and would be 0 now'],
    ] as const) {
      const wrong = edited(text => text.replaceAll(from, to))
      expect(listPlanDifferences(wrong, plan)).toContain(message)
    }
  })

  test('when its backup was cut out', () => {
    const withoutBackup = { ...plan, stages: stagesOf(plan).filter(({ id }) => id !== 'backup') }
    expect(listPlanDifferences(withoutBackup, plan)).toEqual(['backup/take is not in the plan'])
  })

  test('when a check would no longer be asked at its place', () => {
    const turned = stagesOf(plan).map(stage => ({
      ...stage,
      parts: stage.parts.map(part =>
        part.kind === 'rolling'
          ? { ...part, lanes: part.lanes.map(lane => ({ ...lane, parts: lane.parts.toReversed() })) }
          : part,
      ),
    }))

    expect(listPlanDifferences(plan, { ...plan, stages: turned })).toContain(
      'masters/m1/others-are-well is in the plan, and would not be asked there now',
    )
  })

  test('when a check could be overridden that could not', () => {
    const guarded = edited(text => text.replace('"kind":"gate"', '"noOverride":"the last copy","kind":"gate"'))

    expect(listPlanDifferences(guarded, plan)).toEqual([
      "preflight/all-serving can't be overridden in the plan, and could be now",
    ])
    expect(listPlanDifferences(plan, guarded)).toEqual([])
  })

  test('when it is of another cluster, script or version', () => {
    expect(
      listPlanDifferences(
        edited(text => text.replaceAll('00cafe', '00beef')),
        plan,
      ).join(),
    ).toContain('the plan: cluster: id is aa11bb22-0000-4000-8000-00000000beef in the plan')
    expect(
      listPlanDifferences(
        edited(text => text.replaceAll('abab', 'cdcd')),
        plan,
      ).join(),
    ).toContain('script')
  })
})

test('masters more than one at a time are no plan at all', () => {
  const text = JSON.stringify(plan).replace('"order":"by-rank","atMost":1', '"order":"by-rank","atMost":2')

  expect(() => parsePlan(JSON.parse(text))).toThrow('one at a time')
})
