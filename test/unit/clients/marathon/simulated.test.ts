// The simulated Marathon answers as a real one did.
// @module-tag slow
import { expect, test } from 'vitest'
import { defaultMarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'
import { isObject, type Json, listAt, objectAt, parseJson, textAt } from '../../../lab/services/json.ts'
import { exceptionsOf } from './exceptions.ts'
import { SimulatedMarathon } from './in-process.ts'
import { accepted, behaviour, byPut, refused, refusedWithoutSecrets } from './recordings.ts'

const madeUp = /2026-\d\d-\d\dT[\d:.]+Z|[\da-f]{8}-[-\da-f]{27}/g
const unordered =
  /^(constraints|dependencies|healthChecks|acceptedResourceRoles|apps|groups|details|errors|actions|currentActions|affectedApps)$/
const ofTasks = /^(version|versionInfo|tasks.*|deployments)$/

/** Times and ids may differ, and the simulation may shorten a message. With `whole`, it has no other fields. */
function fits(real: Json | undefined, ours: Json | undefined, whole = false, name = ''): boolean {
  if (Array.isArray(real)) {
    if (!Array.isArray(ours) || ours.length !== real.length) return false
    return real.every((item, at) =>
      (unordered.test(name) ? ours : [ours[at]]).some(own =>
        fits(item, own, whole, name === 'errors' ? 'message' : ''),
      ),
    )
  }
  if (isObject(real)) {
    if (!isObject(ours)) return false
    const more = whole ? Object.keys(ours).filter(key => !ofTasks.test(key)) : []
    return [...Object.keys(real), ...more].every(key => fits(real[key], ours[key], whole, key))
  }
  if (typeof real !== 'string' || typeof ours !== 'string') return real === ours
  if (real !== '' && real.replaceAll(madeUp, '') === '') return true
  const [long = '', short = ''] = [real, ours].map(text => text.replaceAll(madeUp, ''))
  return long === short || (name === 'message' && short.length > 30 && long.startsWith(short))
}

test('it shows every accepted definition in the same way', async () => {
  const differing: string[] = []
  for (const { name, kind, sent, status, shown } of accepted) {
    const marathon = new SimulatedMarathon()
    const created = await marathon.call('POST', `/v2/${kind}s`, sent)
    const { answer } = await marathon.call('GET', `/v2/${kind}s${shown.id}`)
    if (created.status !== status || !fits(shown, kind === 'app' ? objectAt(answer, 'app') : answer, true))
      differing.push(name)
  }

  expect(accepted).toHaveLength(305)
  expect(differing.toSorted()).toEqual(exceptionsOf('answers'))
})

test('it refuses the same definitions, with the same status, message and details', async () => {
  const differing: string[] = []
  for (const { name, kind, sent, status, message, details } of refused) {
    const ours = await new SimulatedMarathon().call('POST', `/v2/${kind}s`, sent)
    expect.soft(fits({ status, answer: { message } }, ours), name).toBe(true)
    if (!fits(details ?? [], listAt(ours.answer, 'details'), true, 'details')) differing.push(name)
  }

  expect(refused).toHaveLength(265)
  expect(differing.toSorted()).toEqual(exceptionsOf('details'))
})

test.each(refusedWithoutSecrets)('without secrets, it refuses $name', async ({ kind, sent, status, message }) => {
  expect(await new SimulatedMarathon(defaultMarathonSettings).call('POST', `/v2/${kind}s`, sent)).toMatchObject({
    status,
    answer: { message },
  })
})

test.each(byPut)('PUT differs from POST for $name', async ({ sent, put, fields, byPut: shown }) => {
  const marathon = new SimulatedMarathon()
  const { status } = await marathon.call('PUT', `/v2/apps${sent.id}?partialUpdate=false`, sent)
  const app = objectAt((await marathon.call('GET', `/v2/apps${sent.id}`)).answer, 'app')

  expect(status).toBe(put)
  expect(fields.filter(field => !fits(shown[field], app[field], true, field))).toEqual([])
})

/** What was done before a recording began. */
const preparations: Readonly<Record<string, (marathon: SimulatedMarathon) => Promise<unknown>>> = {
  'PUT of a group with pods in it: pods stay': marathon =>
    marathon.call('POST', '/v2/pods', {
      id: '/market/pair',
      scaling: { kind: 'fixed', instances: 0 },
      containers: [{ name: 'main', resources: {} }],
    }),
  async 'more than 100 deployments at once'(marathon) {
    for (let at = 0; at < 100; at++)
      await marathon.call('POST', '/v2/apps', { id: `/full-${at}`, cmd: 'sleep 600', cpus: 900 })
  },
}

/** Returns the steps that end differently. */
async function replay({ name, steps }: (typeof behaviour)[number]): Promise<readonly string[]> {
  let marathon = new SimulatedMarathon()
  await preparations[name]?.(marathon)
  const ours = new Map<string, string>()
  const translate = (text: string) =>
    text.replaceAll(madeUp, real => ours.get(real) ?? marathon.state.deployments[0]?.id ?? real)
  const differing: string[] = []
  for (const [at, { request, status, answer }] of steps.entries()) {
    // At a note between two steps, the real one was emptied.
    if (!request && at > 0) marathon = new SimulatedMarathon()
    if (!request) continue
    const [method, path, body] = request
    // The recording waited for deployments, unless it wanted to see them.
    if (path !== '/v2/deployments' && status !== 409) await marathon.settle()
    const sent = await marathon.send(
      method,
      translate(path),
      translate(typeof body === 'string' ? body : (JSON.stringify(body) ?? '')),
    )
    const own = sent.body === '' ? '' : parseJson(String(sent.body))
    for (const field of ['version', 'deploymentId'])
      if (textAt(own, field)) ours.set(textAt(answer, field), textAt(own, field))
    // Two recorded answers were cut to the app in them.
    if (sent.status !== status || !(fits(answer, own) || fits({ app: answer ?? null }, own)))
      differing.push(`${name} #${at}`)
  }
  return differing
}

test('it behaves in the same way over several requests', async () => {
  const differing = await Promise.all(behaviour.map(replay))

  expect(behaviour).toHaveLength(34)
  expect(differing.flat().toSorted()).toEqual(exceptionsOf('behaviour'))
})
