// Consent follows from a plan's losses.
import { expect, test } from 'vitest'
import type { DcosctlError } from '../../../src/base/errors.ts'
import { toRiskOptions } from '../../../src/cli/run-flags.ts'
import { applyConsent, type ConsentFlags, listMissingAcceptances } from '../../../src/plan/consent.ts'
import { getAppOutageRisk, type Risk, riskNote } from '../../../src/plan/risks.ts'
import type { Plan } from '../../../src/plan/types.ts'

const outage = (service: string, ...alsoCoveredBy: string[]): Risk => ({
  name: getAppOutageRisk(service),
  description: `${service} goes down.`,
  extent: [service],
  alsoCoveredBy,
})
const wiki: Risk = { name: 'app-outage', description: '/wiki goes down.', extent: ['/wiki'] }
const volumes: Risk = {
  name: 'lose-volumes',
  description: 'These are destroyed',
  items: ['v10', 'v9'],
  extent: ['10', '9'],
  ways: ['copy them first'],
}

const planWith = (...risks: Risk[]): Pick<Plan, 'notes' | 'accepted'> => ({ notes: risks.map(riskNote), accepted: [] })
const accepting = (...accept: string[]): ConsentFlags => ({ accept, reason: 'kernel' })

function refusalOf(risks: Risk[], flags: ConsentFlags = {}): DcosctlError {
  try {
    applyConsent(planWith(...risks), flags, 'ann')
  } catch (error) {
    return error as DcosctlError
  }
  throw new Error('It was not refused.')
}

test('refuses once, names every loss in order, and asks for all names', () => {
  const services = Array.from({ length: 12 }, (_, index) => `/db${index}`)
  const refusal = refusalOf([wiki, ...services.toReversed().map(service => outage(service))])
  const names = [...services.map(getAppOutageRisk), 'app-outage']

  expect(refusal.exitCode).toBe(10)
  expect(refusal.message.split('\n')).toEqual([...services, '/wiki'].map(service => `${service} goes down.`))
  expect(refusal.missingFlags).toEqual(names.map(value => ({ name: 'accept', value })))
  expect(String(refusal.next)).toContain(`${names.map(name => `--accept ${name}`).join(' ')} --reason '…'`)
})

test('a bare name covers no item, and an item no bare name, unless the risk says so', () => {
  expect(refusalOf([wiki, outage('/db')], accepting('app-outage')).message).toBe('/db goes down.')
  expect(refusalOf([wiki, outage('/db')], accepting('app-outage:/db')).message).toBe('/wiki goes down.')
  expect(refusalOf([outage('/db')], accepting('app-outage:/db2')).message).toBe('/db goes down.')
  expect(applyConsent(planWith(outage('spark', 'task-loss')), accepting('task-loss'), 'ann').accepted).toEqual([
    { what: 'task-loss', by: 'ann', reason: 'kernel', losses: [{ what: '--accept task-loss', items: ['spark'] }] },
  ])
})

test('an acceptance without a reason lets nothing run', () => {
  expect(refusalOf([wiki], { accept: ['app-outage'], reason: ' ' }).message).toBe('/wiki goes down.')
})

test('drops acceptances that are not needed, except those that name a service', () => {
  const { accepted } = applyConsent(planWith(), accepting('app-outage', 'lose-volumes', 'app-outage:/db'), 'ann')

  expect(accepted).toEqual([{ what: 'app-outage:/db', by: 'ann', reason: 'kernel', losses: [] }])
})

test("keeps a saved plan's author and reason, and changes nothing the second time", () => {
  const saved = { what: 'app-outage', by: 'bob', reason: 'ticket 7' }
  const plan = applyConsent(planWith(wiki), { accepted: [saved] }, 'ann')

  expect(plan.accepted).toEqual([{ ...saved, losses: [{ what: '--accept app-outage', items: ['/wiki'] }] }])
  expect(applyConsent(plan, accepting('app-outage'), 'ann')).toEqual(plan)
})

test('a plan that is only shown keeps its open risks, and one that is saved or compared is refused', () => {
  const shown = applyConsent(planWith(wiki, outage('/db')), { plan: true, accept: ['app-outage'] }, 'ann')

  expect(listMissingAcceptances(shown)).toEqual(['app-outage:/db'])
  expect(refusalOf([wiki], { plan: true, out: 'plan.json' }).exitCode).toBe(10)
  expect(refusalOf([wiki], { plan: true, 'expect-plan': 'plan.json' }).exitCode).toBe(10)
})

test('offers other ways first, and no prompt or whole command that destroys volumes', () => {
  const refusal = refusalOf([volumes, wiki])

  expect(refusal.message).toBe('These are destroyed:\n- v9\n- v10\n/wiki goes down.')
  expect(refusal.next).toEqual([
    'copy them first',
    "to go on, and lose the data, add:  --accept lose-volumes --accept app-outage --reason '…'",
  ])
  expect(refusal.missingFlags).toEqual([])
})

test('the flag takes any item where its list has NAME', () => {
  const options = toRiskOptions(['app-outage:NAME', 'task-loss'])
  const typed = [
    'app-outage:/db',
    'app-outage:data/cassandra',
    'task-loss',
    'app-outage:',
    'task-loss:x',
    'app-outage:a\nb',
  ]

  expect(typed.filter(name => options.includes(name))).toEqual(typed.slice(0, 3))
})
