// Plans are approved days before the night in which they run: what a release saved still runs, and does what was approved.
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { listPlanDifferences } from '../../src/plan/compare.ts'
import { type DcosPlan, parsePlan } from '../../src/plan/dcos-plan.ts'
import { migrateSavedPlan } from '../../src/plan/migrate/saved-plan.ts'
import { listActions } from '../../src/plan/types.ts'
import { hostOf, json, releasedSites, releases, releasesFolder } from './releases.ts'
import type { Site } from './sites.ts'

/**
 * The values that may differ from the saved plan: which master an object is read from, the notes on missing objects,
 * the limit of deletions, which is capped instead, and an archive's path, whose digest is compared instead.
 */
const notCompared = /\.objects\.\d+\.(from|orElse)|\.absent\.|\.removesUpTo$|\.archive\.source$/

/** Each value below `value`, with its place. */
function leaves(value: unknown, path: readonly string[] = []): readonly (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return [path]
  return Object.entries(value).flatMap(([key, inner]) => leaves(inner, [...path, key]))
}

/** Each value of each action. */
const actionValues = (plan: DcosPlan): readonly (readonly string[])[] =>
  leaves(plan).filter(path => path.includes('action') && !notCompared.test(path.join('.')))

/** The same with another value there. */
function changed<T>(of: T, [key = '', ...path]: readonly string[]): T {
  const holder: Record<string, unknown> = Object.assign(Array.isArray(of) ? [] : {}, of)
  const value = holder[key]
  if (path.length > 0) holder[key] = changed(value, path)
  else holder[key] = typeof value === 'number' ? value + 1 : `${value ?? ''}x`
  return holder as T
}

const plansOf = (release: string, site: Site): readonly (readonly [string, DcosPlan])[] => {
  const folder = join(hostOf(release, site).home, 'plans')
  return readdirSync(folder).map(name => [name, parsePlan(json(join(folder, name)))])
}

/** Each has the name of its command at the start. */
const savedPlans: Readonly<Record<Site, readonly string[]>> = {
  host: [
    'upgrade.json',
    ...['marathon', 'metronome', 'path', 'replicated-log', 'zookeeper'].map(what => `restore-${what}.json`),
  ],
  maintenance: ['upgrade-with-bundle.json'],
  ensemble: ['restore-path.json', 'restore-zookeeper.json'],
  rollout: ['upgrade-by-command.json', 'upgrade-from-archive.json'],
  connect: ['restore-path.json', 'restore-zookeeper.json'],
  recovery: ['restore-etcd.json', 'restore-iam.json'],
  members: ['restore-from-other-cluster.json', 'restore-with-brokers.json'],
  patching: ['upgrade-by-zones.json'],
  tasks: ['upgrade-with-tasks.json'],
  moves: [],
}

describe.each(releasedSites)('a saved plan of %s, %s', (release, site) => {
  test('can be made again', () => {
    const plans = plansOf(release, site)

    expect(plans.map(([name]) => name)).toEqual(expect.arrayContaining([...savedPlans[site]]))
    for (const [name, plan] of plans)
      expect(migrateSavedPlan(plan).madeFrom?.command, name).toBe(
        site === 'rollout' ? 'upgrade-ensemble' : /^[a-z]+/.exec(name)?.[0],
      )
  })

  test('is refused if any value of any action is another', () => {
    for (const [name, plan] of plansOf(release, site)) {
      const values = actionValues(plan)
      const unseen = values.filter(path => listPlanDifferences(changed(plan, path), plan).length === 0)

      expect(values.length, name).toBeGreaterThan(5)
      expect(unseen, name).toEqual([])
    }
  })
})

/** These commands save no plan. A run that is resumed takes it from its journal. */
const unsavedPlans: Readonly<Partial<Record<Site, readonly string[]>>> = {
  maintenance: ['prepare-upgrade', 'reinstall-node'],
  rollout: ['restart-members'],
  recovery: ['recover'],
  members: ['configure-members', 'change-membership'],
  patching: ['maintain-nodes', 'free-disk', 'recover'],
  tasks: ['maintain-nodes'],
  moves: ['drain-agents', 'maintain-nodes'],
}

/** Renames by text, and so shares no code with the migration. */
const withNewNames = (actions: object): object =>
  JSON.parse(
    JSON.stringify(actions)
      .replaceAll('"do":"lay-', '"do":"stage-')
      .replaceAll('"do":', '"type":')
      .replaceAll('"way":', '"method":')
      .replaceAll('"because":', '"reason":')
      .replaceAll('"says":', '"message":'),
  )

describe.each(releasedSites.filter(([, site]) => site in unsavedPlans))('the journals of %s, %s', (release, site) => {
  test('give their actions as they were written', () => {
    const runs = join(hostOf(release, site).home, '.local/state/dcosctl/lab/runs')
    const written = readdirSync(runs).map(run => {
      const [started = ''] = readFileSync(join(runs, run, 'journal.jsonl'), 'utf8').split('\n')
      return JSON.parse(started).event.plan
    })

    expect(written.map(({ runbook }) => runbook)).toEqual(expect.arrayContaining([...(unsavedPlans[site] ?? [])]))
    for (const plan of written) expect(listActions(parsePlan(plan))).toMatchObject(withNewNames(listActions(plan)))
  })
})

test.each(releases)('what %s printed for --plan --json opens as a plan file', release => {
  const paths = globSync(join(releasesFolder, release, 'json*/*.json'))

  expect(paths).not.toEqual([])
  for (const path of paths)
    expect(parsePlan(json(path)).stages, path).toHaveLength((json(path) as DcosPlan).stages.length)
})
