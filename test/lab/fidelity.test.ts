// The simulated services held to recordings of real Mesos processes, and to what those were seen to do.

import { cp, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { reservedFor } from '../unit/operations/frameworks/reserved.ts'
import { hangLimitMs } from '../utils/hang-limit.ts'
import { unless } from '../utils/needs.ts'
import { until as untilSeen } from './deadline.ts'
import { expectAgreementOnTasks } from './marathon-and-mesos.ts'
import { differentFields, notSimulated, notSimulatedOfAgents } from './services/deliberate-differences.ts'
import { askWord } from './services/four-letter-word.ts'
import { isObject, type Json, listAt, numberAt, objectAt, parseJson, sorted, textAt } from './services/json.ts'
import { decodeRecord, keyOf, metadataKey, variableIn } from './services/log-records.ts'
import { inScheduleRefusal } from './services/mesos-draining.ts'
import { registry } from './services/mesos-messages.ts'
import { ClusterOnLoopback, servicesUnavailable } from './services/on-loopback.ts'
import { decode, encode } from './services/protobuf.ts'
import { type Recorded, recordedIn, recordings, withoutHost } from './services/recorded.ts'
import { alike, differenceOf, shapeOf } from './services/shape.ts'
import { ZookeeperSession } from './services/zookeeper-session.ts'
import { zookeeperUnavailable } from './zookeeper-of-dcos.ts'

const reason = servicesUnavailable()

type Seen = {
  readonly status: number
  readonly contentType: string
  readonly location: string | undefined
  readonly text: string
}

async function ask(host: string, port: number, path: string, sent?: string): Promise<Seen> {
  const response = await fetch(`http://${host}:${port}${path}`, {
    redirect: 'manual',
    signal: AbortSignal.timeout(hangLimitMs),
    headers: { 'Content-Type': 'application/json' },
    ...(sent === undefined ? {} : { method: 'POST', body: sent }),
  })
  return {
    status: response.status,
    contentType: response.headers.get('content-type') ?? '',
    location: response.headers.get('location') ?? undefined,
    text: await response.text(),
  }
}

/** As `until`; a look that throws, such as at a port that is not open yet, is one more look. */
const until = <T>(what: string, seconds: number, look: () => Promise<T | undefined>): Promise<T> =>
  untilSeen(what, seconds, () => look().catch(() => undefined))

const requestOf = ({ method, path, sent }: Recorded): string => [method, path, sent].filter(Boolean).join(' ')

/** Every way in which the simulated process answers otherwise than the recorded one, but for the deliberate ones. */
async function differences(
  folder: string,
  host: string,
  port: number,
  skipped: readonly { readonly request: RegExp }[] = notSimulated,
): Promise<readonly string[]> {
  const found: string[] = []
  const asked = recordedIn(folder).filter(recorded => !skipped.some(({ request }) => request.test(requestOf(recorded))))
  expect(asked.length).toBeGreaterThan(3)
  for (const recorded of asked) {
    const seen = await ask(host, port, recorded.path, recorded.sent)
    const location = seen.location === undefined ? undefined : withoutHost(seen.location)
    const sides: readonly (readonly [string, unknown, unknown])[] = [
      ['status', recorded.status, seen.status],
      ['content type', recorded.contentType, seen.contentType],
      ['location', recorded.location, location],
      ['text', recorded.text, recorded.text === undefined ? undefined : seen.text],
    ]
    for (const [what, was, is] of sides) {
      if (was !== is) found.push(`${requestOf(recorded)}: ${what} ${String(was)} recorded, ${String(is)} simulated`)
    }
    if (recorded.json !== undefined && seen.status === 200) {
      found.push(
        ...fieldDifferences(recorded.json, parseJson(seen.text)).map(line => `${requestOf(recorded)}: ${line}`),
      )
    }
  }
  return found
}

function fieldDifferences(was: Json, is: Json): readonly string[] {
  const { missing, extra } = differenceOf(shapeOf(byName(was)), shapeOf(byName(is)))
  const accepted = (line: string) => differentFields.some(({ field }) => field.test(line))
  return [...missing.map(line => `missing ${line}`), ...extra.map(line => `extra ${line}`)].filter(
    line => !accepted(line.replace(/^\w+ /, '')),
  )
}

/** GET_METRICS and GET_FLAGS list names as data: there, the names are what is compared. */
function byName(value: Json): Json {
  const lists = [
    listAt(objectAt(value, 'get_metrics'), 'metrics'),
    listAt(objectAt(value, 'get_flags'), 'flags'),
  ].flat()
  return lists.length === 0 ? value : Object.fromEntries(lists.map(entry => [alike(textAt(entry, 'name')), '']))
}

const metricsOf = async (host: string): Promise<Json> => {
  const answer = await ask(host, 5050, '/api/v1', '{"type":"GET_METRICS","get_metrics":{}}')
  const list = listAt(objectAt(parseJson(answer.text), 'get_metrics'), 'metrics')
  return Object.fromEntries(list.map(entry => [textAt(entry, 'name'), numberAt(entry, 'value')]))
}
const snapshotOf = async (host: string, port = 5050): Promise<Json> =>
  parseJson((await ask(host, port, '/metrics/snapshot')).text)

/** How many of three agents are active, connected, … */
const slaveCounts = (metrics: Json): Json =>
  Object.fromEntries(
    Object.entries(objectAt({ metrics }, 'metrics')).filter(([name]) => name.startsWith('master/slaves_')),
  )
const recordedSlaveCounts = async (folder: string): Promise<Json> =>
  slaveCounts(parseJson(await readFile(join(recordings, 'agent_unreachable', folder, 'metrics_snapshot.json'), 'utf8')))

describe('simulated services on loopback', unless(reason), () => {
  let cluster: ClusterOnLoopback

  const masterNames = ['m1', 'm2', 'm3'] as const
  const leaderNow = (among: readonly string[] = masterNames) =>
    until('a leading master that has recovered', 60, async () => {
      for (const name of among) {
        const health = await ask(cluster.address(name), 5050, '/api/v1', '{"type":"GET_HEALTH"}').catch(() => undefined)
        if (health?.status === 200) return name
      }
      return undefined
    })
  const settled = (leader: string) =>
    until('three agents and four tasks', 40, async () => {
      const metrics = await metricsOf(cluster.address(leader))
      const well = numberAt(metrics, 'master/slaves_active') === 3 && numberAt(metrics, 'master/tasks_running') === 4
      return well && numberAt(metrics, 'master/uptime_secs') > 1 ? true : undefined
    })
  /** An agent, until it is registered again: its master may not have noticed that it was away. */
  const restarted = async (name: string) => {
    await cluster.stop(name, 'mesos-agent')
    cluster.start(name, 'mesos-agent')
    await until('registered again', 40, async () =>
      numberAt(await snapshotOf(cluster.address(name), 5051), 'slave/registered') === 1 ? true : undefined,
    )
  }
  const standbyOf = (leader: string) => masterNames.find(name => name !== leader) ?? 'm1'

  beforeAll(async () => {
    const timing = { registryFetch: 6_000, agentPing: 500, agentPingTimeouts: 8 }
    cluster = await ClusterOnLoopback.make({ masters: 3, agents: 3, version: '2.1.1', timing })
    for (const name of masterNames) {
      cluster.start(name, 'exhibitor')
      cluster.start(name, 'mesos-master')
    }
    for (const { name } of cluster.agents) cluster.start(name, 'mesos-agent')
    await cluster.untilFirstBootEnded()
    for (const name of masterNames) cluster.start(name, 'marathon')
    await settled(await leaderNow())
  }, 120_000)

  afterAll(() => cluster.end(), 30_000)

  test('the leader answers as the recorded leader', async () => {
    expect(await differences('steady/leader', cluster.address(await leaderNow()), 5050)).toEqual([])
  })

  test('a standby answers as the recorded standby, redirects without scheme included', async () => {
    expect(await differences('steady/standby', cluster.address(standbyOf(await leaderNow())), 5050)).toEqual([])
  })

  test('an agent answers as the recorded agent', async () => {
    expect(await differences('steady/agent1', cluster.address('a1'), 5051, notSimulatedOfAgents)).toEqual([])
  })

  test('a redirect names the leader', async () => {
    const leader = await leaderNow()
    const { location } = await ask(cluster.address(standbyOf(leader)), 5050, '/slaves')
    expect(location).toBe(`//${cluster.address(leader)}:5050/master/slaves`)
  })

  test('the znodes under /mesos have the recorded names and fields', async () => {
    const recorded = listAt(
      parseJson(await readFile(join(recordings, 'zookeeper/znodes_steady.json'), 'utf8')),
      'znodes',
    )
    const text = new Map(recorded.map(entry => [textAt(entry, 'path'), textAt(entry, 'data_text')]))
    const numberless = (name: string) => name.replace(/\d{10}$/, '#')
    const session = new ZookeeperSession([`${cluster.address('m1')}:2181`], 10_000)
    await new Promise<void>(resolve => session.once('connected', resolve))
    const members = (await session.children('/mesos')).toSorted()
    const own = members.filter(name => name !== 'overlay_log_replicas').map(name => `/mesos/${numberless(name)}`)
    const replicas = (await session.children('/mesos/log_replicas')).map(
      name => `/mesos/log_replicas/${numberless(name)}`,
    )
    expect(new Set(['/mesos', ...own, ...replicas])).toEqual(new Set([...text.keys()].map(numberless)))

    const [info = ''] = members.filter(name => name.startsWith('json.info_'))
    const simulated = await session.read(`/mesos/${info}`)
    const real = [...text].find(([path]) => path.includes('json.info_'))?.[1] ?? ''
    const shape = (data: string) => shapeOf(parseJson(data))
    expect(shape(simulated)).toEqual(shape(real))
    const names = (data: string) => Object.keys(objectAt({ it: parseJson(data) }, 'it'))
    expect(names(simulated)).toEqual(names(real))

    const [replica = ''] = await session.children('/mesos/log_replicas')
    expect(await session.read(`/mesos/log_replicas/${replica}`)).toMatch(/^log-replica\(1\)@127\.77\.0\.1[123]:5050$/)
    await session.close()
  })

  test('the metrics are answered twice a second, GET_METRICS at once', async () => {
    const host = cluster.address(await leaderNow())
    const since = performance.now()
    let answered = 0
    const queued = Array.from({ length: 16 }, () => snapshotOf(host).then(() => answered++))
    await Promise.race(queued)

    await metricsOf(host)

    expect(answered).toBeLessThan(queued.length)
    await Promise.all(queued)
    expect(performance.now() - since).toBeGreaterThan((queued.length - 1) * 450)
  })

  test('an agent that is gone is disconnected at once, then unreachable in the registry, and comes back under its id', async () => {
    const leader = await leaderNow()
    const host = cluster.address(leader)
    await cluster.stop('a3', 'mesos-agent', 'SIGKILL')
    await until('the agent is disconnected', 5, async () =>
      numberAt(await metricsOf(host), 'master/slaves_disconnected') === 1 ? true : undefined,
    )
    expect(slaveCounts(await metricsOf(host))).toEqual(await recordedSlaveCounts('1_one_second_later'))
    const id = await until('the agent is unreachable', 20, async () => {
      const body = parseJson((await ask(host, 5050, '/registrar(1)/registry')).text)
      const lost = listAt(objectAt(body, 'unreachable'), 'slaves')[0]
      return lost === undefined ? undefined : textAt(objectAt(lost, 'id'), 'value')
    })
    expect(slaveCounts(await metricsOf(host))).toEqual(await recordedSlaveCounts('2_unreachable'))
    cluster.start('a3', 'mesos-agent')
    await settled(leader)
    const state = parseJson((await ask(cluster.address('a3'), 5051, '/state')).text)
    expect(textAt(state, 'id')).toBe(id)
  })

  const registryOf = async (leader: string): Promise<Json> =>
    parseJson((await ask(cluster.address(leader), 5050, '/registrar(1)/registry')).text)
  const idsIn = (registry: Json, list: string) =>
    listAt(objectAt(registry, list), 'slaves').map(entry => textAt(objectAt(entry, 'id'), 'value'))

  test('an agent that lost its disk gets a new id, and the old one can be marked gone', async () => {
    const leader = await leaderNow()
    const idOf = async () => textAt(parseJson((await ask(cluster.address('a3'), 5051, '/state')).text), 'id')
    const oldId = await idOf()
    await cluster.stop('a3', 'mesos-agent', 'SIGKILL')
    await until('it is unreachable', 20, async () =>
      idsIn(await registryOf(leader), 'unreachable').includes(oldId) ? true : undefined,
    )
    await rm(join(cluster.root('a3'), 'var/lib/mesos/slave'), { recursive: true })
    cluster.start('a3', 'mesos-agent')
    await settled(leader)
    expect(await idOf()).not.toBe(oldId)
    expect(idsIn(await registryOf(leader), 'unreachable')).toEqual([oldId])

    const call = { type: 'MARK_AGENT_GONE', mark_agent_gone: { agent_id: { value: oldId } } }
    expect(await ask(cluster.address(leader), 5050, '/api/v1', JSON.stringify(call))).toMatchObject({
      status: 200,
      text: '',
    })
    const after = await registryOf(leader)
    expect([idsIn(after, 'unreachable'), idsIn(after, 'gone')]).toEqual([[], [oldId]])
    await settled(leader)
  })

  test('a master that does not lead knows the overlay network and no agents', async () => {
    const standby = cluster.address(standbyOf(await leaderNow()))
    const { status, text } = await ask(standby, 5050, '/overlay-master/state')
    expect(status).toBe(200)
    for (const name of ['standby', 'former_leader']) {
      const recorded = await readFile(join(recordings, `overlay_state/${name}.json`), 'utf8')
      expect(parseJson(text)).toEqual(parseJson(recorded))
    }
  })

  test('a maintenance schedule that was deleted stays in the registry as an empty one', async () => {
    const leader = await leaderNow()
    const recorded = async (name: string) => {
      const file = join(recordings, `maintenance_schedule_deleted/${name}.json`)
      return maintenanceIn(parseJson(await readFile(file, 'utf8')))
    }
    const maintenanceIn = (registry: Json) => ({
      machines: objectAt(registry, 'machines'),
      schedules: listAt(registry, 'schedules'),
    })
    const put = (windows: Json) =>
      ask(cluster.address(leader), 5050, '/maintenance/schedule', JSON.stringify({ windows }))

    const before = await recorded('two_windows')
    expect(await put(listAt(before.schedules[0], 'windows'))).toMatchObject({ status: 200, text: '' })
    expect(maintenanceIn(await registryOf(leader))).toEqual(before)
    await put([])
    expect(maintenanceIn(await registryOf(leader))).toEqual(await recorded('deleted'))
    expect((await ask(cluster.address(leader), 5050, '/maintenance/schedule')).text).toBe('{}')
  })

  test('an agent is drained, stays drained through a restart, and takes tasks again once it is reactivated', async () => {
    const leader = cluster.address(await leaderNow())
    const get = async (path: string) => parseJson((await ask(leader, 5050, path)).text)
    const agents = async () => parseJson((await ask(leader, 5050, '/api/v1', '{"type":"GET_AGENTS"}')).text)
    const id = textAt(
      listAt(await get('/slaves'), 'slaves').find(each => textAt(each, 'hostname') === cluster.address('a2')),
      'id',
    )
    const call = (type: string, agent = id, more = {}) =>
      ask(
        leader,
        5050,
        '/api/v1',
        JSON.stringify({ type, [type.toLowerCase()]: { agent_id: { value: agent }, ...more } }),
      )
    const recorded = async (name: string) =>
      parseJson(await readFile(join(recordings, 'drain', `${name}.json`), 'utf8'))
    const answers = new Map(
      listAt({ steps: await recorded('steps') }, 'steps').map(step => [textAt(step, 'name'), step]),
    )
    const answerOf = (name: string) => ({
      status: numberAt(answers.get(name), 'status'),
      text: textAt(answers.get(name), 'body'),
    })
    const schedule = (windows: Json) => ask(leader, 5050, '/maintenance/schedule', JSON.stringify({ windows }))
    const machine = { hostname: cluster.address('a2'), ip: cluster.address('a2') }
    await schedule([{ machine_ids: [machine], unavailability: { start: { nanoseconds: 1 } } }])
    expect(await call('DRAIN_AGENT')).toMatchObject({ status: 400, text: inScheduleRefusal(id, machine.ip) })
    await schedule([])
    /** Of the one agent that is drained. */
    const drainIn = (found: readonly Json[]) =>
      found.flatMap(each => {
        const { active, deactivated, drain_info: drain } = isObject(each) ? each : {}
        return deactivated === true ? [{ active, deactivated, drain }] : []
      })
    /** Only agents that were away once have the time of their return. */
    const differ = (was: Json, is: Json) =>
      fieldDifferences(was, is).filter(line => !line.includes('reregistered_time'))
    const compare = async (state: string) => {
      const [listed, registry] = [await get('/slaves'), await get('/registrar(1)/registry')]
      const then = {
        listed: await recorded(`${state}/slaves`),
        registry: await recorded(`${state}/registrar_registry`),
      }
      expect(differ(then.listed, listed)).toEqual([])
      expect(differ(await recorded(`${state}/GET_AGENTS`), await agents())).toEqual([])
      expect(drainIn(listAt(listed, 'slaves'))).toEqual(drainIn(listAt(then.listed, 'slaves')))
      const inRegistry = (of: Json) => drainIn(listAt(objectAt(of, 'slaves'), 'slaves'))
      expect(inRegistry(registry)).toEqual(inRegistry(then.registry))
      const capability = { capability: 'AGENT_DRAINING' }
      expect(listAt(registry, 'minimum_capabilities')).toContainEqual(capability)
      expect(listAt(then.registry, 'minimum_capabilities')).toContainEqual(capability)
    }
    const isDrained = () =>
      until('it is drained', 20, async () =>
        JSON.stringify(await get('/slaves')).includes('"state":"DRAINED"') ? true : undefined,
      )

    expect(await call('DRAIN_AGENT', 'nope-S0')).toMatchObject(answerOf('drain_unknown_agent'))
    expect(await call('REACTIVATE_AGENT')).toMatchObject(answerOf('reactivate_active_agent'))
    expect(await call('DRAIN_AGENT', id, { max_grace_period: { seconds: 8 } })).toMatchObject(answerOf('drain'))
    await compare('draining')
    expect(await call('REACTIVATE_AGENT')).toMatchObject({ status: 400, text: 'Agent is still in the DRAINING state' })
    await isDrained()
    await compare('drained')
    await restarted('a2')
    await compare('drained')
    expect(await call('REACTIVATE_AGENT')).toMatchObject(answerOf('reactivate'))
    await settled(await leaderNow())
    expect(listAt(await get('/registrar(1)/registry'), 'minimum_capabilities')).toEqual([])
  })

  test('a restarted agent keeps its id and its tasks', async () => {
    const state = async () => parseJson((await ask(cluster.address('a1'), 5051, '/state')).text)
    const tasks = (body: Json) =>
      listAt(body, 'frameworks')
        .flatMap(framework => listAt(framework, 'executors').map(executor => textAt(executor, 'id')))
        .toSorted()
    const before = await state()
    expect(tasks(before).length).toBeGreaterThan(0)
    await restarted('a1')
    const after = await state()
    expect(textAt(after, 'id')).toBe(textAt(before, 'id'))
    expect(tasks(after)).toEqual(tasks(before))
    await settled(await leaderNow())
  })

  // Mesos waits until the framework has acknowledged the end of each task.
  test('once an agent is drained, Marathon no longer counts its tasks', async () => {
    const leader = cluster.address(await leaderNow())
    const id = textAt(parseJson((await ask(cluster.address('a1'), 5051, '/state')).text), 'id')
    const call = (type: string) =>
      ask(leader, 5050, '/api/v1', JSON.stringify({ type, [type.toLowerCase()]: { agent_id: { value: id } } }))
    // An instance that waits still shows its ended task, but without a time of start.
    const hasTasksThere = async () => {
      const tasks = listAt(parseJson((await ask(leader, 8080, '/v2/tasks')).text), 'tasks')
      return tasks.some(task => textAt(task, 'slaveId') === id && textAt(task, 'startedAt') !== '')
    }
    await until('Marathon counts tasks on a1', 20, hasTasksThere)

    await call('DRAIN_AGENT')
    await until('it is drained', 20, async () => (await ask(leader, 5050, '/slaves')).text.includes('"DRAINED"'))

    expect(await hasTasksThere()).toBe(false)
    await call('REACTIVATE_AGENT')
    await settled(await leaderNow())
  })

  test('reservations and volumes are listed with old and new fields, freed in order, and outlive a restart', async () => {
    const host = cluster.address(await leaderNow())
    const agent = async () => {
      const answer = parseJson((await ask(host, 5050, '/slaves')).text)
      return listAt(answer, 'slaves').find(found => textAt(found, 'hostname') === cluster.address('a2'))
    }
    const id = textAt(await agent(), 'id')
    const call = async (type: string, what: 'resources' | 'volumes', resources: readonly Json[]) => {
      const body = { type, [type.toLowerCase()]: { agent_id: { value: id }, [what]: resources } }
      return (await ask(host, 5050, '/api/v1', JSON.stringify(body))).status
    }
    const [cpus = {}, mem = {}, volume = {}] = reservedFor('kafka-role', ['volume-1'])
    const { disk: _, ...disk } = volume
    const { reservations: __, ...oldForm } = cpus
    expect(await call('RESERVE_RESOURCES', 'resources', [oldForm, mem, disk])).toBe(202)
    expect(await call('CREATE_VOLUMES', 'volumes', [volume])).toBe(202)

    await restarted('a2')
    await settled(await leaderNow())
    const found = await agent()
    expect(objectAt(found, 'reserved_resources_full')).toEqual({ 'kafka-role': [cpus, mem, volume] })
    expect(objectAt(found, 'reserved_resources')).toEqual({ 'kafka-role': { disk: 1024, mem: 512, gpus: 0, cpus: 1 } })

    expect(await call('UNRESERVE_RESOURCES', 'resources', [volume])).toBe(400)
    expect(await call('DESTROY_VOLUMES', 'volumes', [volume])).toBe(202)
    expect(await call('DESTROY_VOLUMES', 'volumes', [volume])).toBe(409)
    expect(await call('UNRESERVE_RESOURCES', 'resources', [cpus, mem, disk])).toBe(202)
    expect(objectAt(await agent(), 'reserved_resources_full')).toEqual({})
  })

  test('an agent that does not re-register stays away until the fault is cleared', async () => {
    const isRegistered = async () => numberAt(await snapshotOf(cluster.address('a2'), 5051), 'slave/registered')
    cluster.setFault('a2', 'agent-does-not-re-register', true)
    onTestFinished(() => cluster.setFault('a2', 'agent-does-not-re-register', false))
    expect(await isRegistered()).toBe(1)
    await cluster.stop('a2', 'mesos-agent')
    cluster.start('a2', 'mesos-agent')
    expect(await until('it answers', 10, isRegistered)).toBe(0)
    await until('its master notices', 5, async () =>
      numberAt(await metricsOf(cluster.address(await leaderNow())), 'master/slaves_disconnected') === 1
        ? true
        : undefined,
    )
    expect(await isRegistered()).toBe(0)
    cluster.setFault('a2', 'agent-does-not-re-register', false)
    await until('it registers by itself', 10, async () => ((await isRegistered()) === 1 ? true : undefined))
    await settled(await leaderNow())
  })

  test('a replica is a LevelDB folder with METADATA VOTING, one APPEND and its TRUNCATE', async () => {
    const leader = await leaderNow()
    const standby = standbyOf(leader)
    await cluster.stop(standby, 'mesos-master')
    const copy = await mkdtemp(join(tmpdir(), 'lab-log-'))
    await cp(join(cluster.root(standby), 'var/lib/dcos/mesos/master/replicated_log'), copy, { recursive: true })
    const level = new ClassicLevel<string, Buffer>(copy, {
      keyEncoding: 'utf8',
      valueEncoding: 'buffer',
      createIfMissing: false,
    })
    const entries = await level.iterator().all()
    await level.close()
    await rm(copy, { recursive: true })

    const [first, ...rest] = entries
    expect(first?.[0]).toBe(metadataKey)
    expect(first === undefined ? undefined : decodeRecord(first[1])).toMatchObject({ metadata: { status: 'VOTING' } })
    const actions = rest.map(([key, value]) => ({ key, ...decodeRecord(value) }))
    const appended = actions.flatMap(found =>
      'action' in found && found.action.body.type === 'APPEND' ? [found.action] : [],
    )
    const truncated = actions.flatMap(found =>
      'action' in found && found.action.body.type === 'TRUNCATE' ? [found.action] : [],
    )
    expect(appended).toHaveLength(1)
    const position = appended[0]?.position ?? 0
    expect(position).toBeGreaterThan(2)
    expect(truncated).toMatchObject([{ position: position + 1, learned: true, body: { to: position } }])
    for (const found of actions) expect('action' in found && keyOf(found.action.position)).toBe(found.key)

    const body = appended[0]?.body
    const inLog = body?.type === 'APPEND' ? variableIn(body.bytes, 'registry', registry) : undefined
    const served = parseJson((await ask(cluster.address(leader), 5050, '/registrar(1)/registry')).text)
    expect(inLog === undefined ? undefined : sorted(inLog)).toEqual(served)

    cluster.start(standby, 'mesos-master')
    await until('the replica votes again', 10, async () =>
      numberAt(await snapshotOf(cluster.address(standby)), 'registrar/log/recovered') === 1 ? true : undefined,
    )
  })

  test('a standby with an emptied log catches up from the others', async () => {
    const standby = standbyOf(await leaderNow())
    await cluster.stop(standby, 'mesos-master')
    await rm(join(cluster.root(standby), 'var/lib/dcos/mesos/master/replicated_log'), { recursive: true })
    cluster.start(standby, 'mesos-master')
    await until('the replica votes', 10, async () =>
      numberAt(await snapshotOf(cluster.address(standby)), 'registrar/log/recovered') === 1 ? true : undefined,
    )
  })

  test('a registrar that does not recover stays so until the fault is cleared', async () => {
    const standby = standbyOf(await leaderNow())
    const recovered = async () => numberAt(await snapshotOf(cluster.address(standby)), 'registrar/log/recovered')
    cluster.setFault(standby, 'registrar-does-not-recover', true)
    expect(await recovered()).toBe(1)
    await cluster.stop(standby, 'mesos-master')
    cluster.start(standby, 'mesos-master')
    expect(await until('it answers', 10, recovered)).toBe(0)
    cluster.setFault(standby, 'registrar-does-not-recover', false)
    await until('it recovers by itself', 10, async () => ((await recovered()) === 1 ? true : undefined))
  })

  test('faults of http work without a restart', async () => {
    const host = cluster.address('m1')
    cluster.setFault('m1', 'html', true)
    expect(await ask(host, 5050, '/state')).toMatchObject({ status: 200, contentType: 'text/html' })
    cluster.setFault('m1', 'html', false)
    cluster.setFault('m1', 'unauthorized', true)
    expect((await ask(host, 5050, '/state')).status).toBe(401)
    expect((await ask(host, 8181, '/exhibitor/v1/cluster/status')).status).toBe(401)
    expect((await ask(host, 8080, '/v2/info')).status).toBe(401)
    cluster.setFault('m1', 'unauthorized', false)
    expect((await ask(host, 5050, '/health')).status).toBe(200)
  })

  test('Marathon has one leader, and the others answer with its answers', async () => {
    const infos = await Promise.all(
      masterNames.map(async name => parseJson((await ask(cluster.address(name), 8080, '/v2/info')).text)),
    )
    expect(new Set(infos.map(info => textAt(info, 'leader'))).size).toBe(1)
    const leader = textAt(infos[0], 'leader')
    const other = masterNames.find(name => `${cluster.address(name)}:8080` !== leader) ?? 'm1'
    const response = await fetch(`http://${cluster.address(other)}:8080/v2/apps`)
    expect(response.headers.get('x-marathon-leader')).toBe(`http://${leader}`)
    const apps = listAt(parseJson(await response.text()), 'apps').map(app => [
      textAt(app, 'id'),
      numberAt(app, 'tasksRunning'),
    ])
    expect(apps).toEqual(
      expect.arrayContaining([
        ['/shop/web', 3],
        ['/shop/queue', 1],
      ]),
    )
    expect(await (await fetch(`http://${leader}/ping`)).text()).toBe('pong')
    const standby = masterNames.map(name => `${cluster.address(name)}:8080`).find(each => each !== leader)
    const forwarded = await fetch(`http://${standby}/ping`)
    const looped = await fetch(`http://${standby}/ping`, { headers: { 'X-Marathon-Via': `1.1 ${standby}` } })
    expect([forwarded.headers.get('x-marathon-leader'), looped.status]).toEqual([`http://${leader}`, 502])
    const leading = masterNames.find(name => `${cluster.address(name)}:8080` === leader) ?? 'm1'
    cluster.setFault(leading, 'deployment-running', true)
    const deployments = listAt(
      { all: parseJson((await ask(cluster.address(leading), 8080, '/v2/deployments')).text) },
      'all',
    )
    expect(deployments).toHaveLength(1)
    cluster.setFault(leading, 'deployment-running', false)
  })

  test('masters run the ZooKeeper of DC/OS', unless(zookeeperUnavailable()), async () => {
    const answer = await askWord(cluster.address('m1'), 'srvr', 2_000)
    expect(answer).toMatchObject({ text: expect.stringMatching(/^Zookeeper version: 3\.4\.14-/) })
  })

  test("Exhibitor tells each server's own state, and writes down who called a changing GET", async () => {
    const host = cluster.address('m2')
    const rows = async () =>
      listAt({ all: parseJson((await ask(host, 8181, '/exhibitor/v1/cluster/status')).text) }, 'all')
    expect((await rows()).map(row => [numberAt(row, 'code'), textAt(row, 'description')])).toEqual(
      Array(3).fill([3, 'serving']),
    )
    expect((await rows()).filter(row => isObject(row) && row.isLeader === true)).toHaveLength(1)
    expect((await ask(host, 8181, '/exhibitor/v1/cluster/stop/10.0.0.1')).status).toBe(200)
    const calls = await readFile(join(cluster.root('m2'), 'var/lib/lab/exhibitor-changing-calls'), 'utf8')
    expect(calls).toContain('GET /exhibitor/v1/cluster/stop/10.0.0.1')
    const pid = Number(await readFile(join(cluster.root('m3'), 'var/lib/dcos/exhibitor/zk.pid'), 'utf8'))
    process.kill(pid, 'SIGSTOP')
    await until('a stopped server is not serving', 15, async () =>
      (await rows()).some(row => textAt(row, 'hostname') === cluster.address('m3') && numberAt(row, 'code') === 2)
        ? true
        : undefined,
    )
    process.kill(pid, 'SIGCONT')
    await until('all serve again', 30, async () =>
      (await rows()).every(row => numberAt(row, 'code') === 3) ? true : undefined,
    )
    await settled(await leaderNow())
  })

  const log = (name: string) => join(cluster.root(name), 'var/lib/dcos/mesos/master/replicated_log')
  const served = async (name: string) =>
    parseJson((await ask(cluster.address(name), 5050, '/registrar(1)/registry')).text)

  test('two emptied logs of three do not recover; one copy on every master, put there while all are stopped, is what they go on with', async () => {
    const leader = await leaderNow()
    const before = await served(leader)
    const emptied = masterNames.filter(name => name !== leader)
    for (const name of emptied) {
      await cluster.stop(name, 'mesos-master')
      await rm(log(name), { recursive: true })
    }
    for (const name of emptied) cluster.start(name, 'mesos-master')
    for (const name of emptied) {
      const host = cluster.address(name)
      const first = await until(`${name} answers`, 10, () => snapshotOf(host))
      const later = [first, await snapshotOf(host), await snapshotOf(host), await snapshotOf(host)]
      expect(later.map(metrics => numberAt(metrics, 'registrar/log/recovered'))).toEqual([0, 0, 0, 0])
    }

    for (const name of masterNames) await cluster.stop(name, 'mesos-master')
    for (const name of emptied) {
      await rm(log(name), { recursive: true })
      await cp(log(leader), log(name), { recursive: true })
    }
    for (const name of masterNames) cluster.start(name, 'mesos-master')
    const next = await leaderNow()
    await settled(next)
    expect(listAt(objectAt(await served(next), 'slaves'), 'slaves')).toEqual(
      listAt(objectAt(before, 'slaves'), 'slaves'),
    )
  })

  test('a leader that is restarted within its session redirects to itself, then another one leads and the agents are back', async () => {
    const old = await leaderNow()
    const standby = standbyOf(old)
    await cluster.stop(old, 'mesos-master', 'SIGKILL')
    expect(
      await differences('failover_leader_killed/during_no_leader/127.0.0.12', cluster.address(standby), 5050),
    ).toEqual([])
    cluster.start(old, 'mesos-master')
    const { location } = await until('it redirects', 5, async () => {
      const seen = await ask(cluster.address(old), 5050, '/redirect')
      return seen.status === 307 ? seen : undefined
    })
    expect(location).toBe(`//${cluster.address(old)}:5050`)
    const withoutMetrics = [...notSimulated, { request: /metrics/ }]
    const restarted = 'leader_quick_restart/old_leader_right_after_restart'
    expect(await differences(restarted, cluster.address(old), 5050, withoutMetrics)).toEqual([])
    expect(numberAt(await snapshotOf(cluster.address(old)), 'master/elected')).toBe(0)
    const next = await leaderNow(masterNames.filter(name => name !== old))
    await settled(next)
    const recovered = listAt(parseJson((await ask(cluster.address(next), 5050, '/slaves')).text), 'recovered_slaves')
    expect(recovered).toEqual([])
  })

  test('a task that Marathon kills stays in the list, as a recorded one that was killed', async () => {
    const leader = cluster.address(await leaderNow())
    const endedIn = (body: Json) =>
      listAt(body, 'tasks').flatMap(task =>
        textAt(task, 'state') === 'TASK_KILLED'
          ? [listAt(task, 'statuses').map(status => textAt(status, 'state'))]
          : [],
      )
    const recorded = endedIn(parseJson(await readFile(join(recordings, 'tasks_failing/tasks.json'), 'utf8')))
    const url = `http://${cluster.address('m1')}:8080/v2/apps//shop/queue`
    const scale = (instances: number) =>
      until('no other deployment is in the way', 20, async () => {
        const { ok } = await fetch(url, { method: 'PUT', body: JSON.stringify({ instances }) })
        return ok ? true : undefined
      })
    await scale(0)
    const ended = await until('the task is killed', 20, async () => {
      const found = endedIn(parseJson((await ask(leader, 5050, '/tasks')).text))
      return found.length > 0 ? found : undefined
    })
    expect(ended[0]).toEqual(recorded[0])
    await scale(1)
    await settled(await leaderNow())
  })

  test('tasks of an agent that a new leader still waits for are not started elsewhere', async () => {
    const tasksOf = async (host: string) => {
      const apps = listAt(parseJson((await ask(host, 8080, '/v2/apps')).text), 'apps')
      const started = apps.flatMap(app => listAt(app, 'tasks')).filter(task => textAt(task, 'startedAt') !== '')
      return started.map(task => textAt(task, 'id')).toSorted()
    }
    const before = await until('Marathon knows four tasks', 10, async () => {
      const found = await tasksOf(cluster.address('m1'))
      return found.length === 4 ? found : undefined
    })
    const leader = await leaderNow()
    cluster.setFault('a2', 'agent-does-not-re-register', true)
    onTestFinished(() => cluster.setFault('a2', 'agent-does-not-re-register', false))
    await cluster.stop('a2', 'mesos-agent')
    await cluster.stop(leader, 'mesos-master')
    const next = cluster.address(await leaderNow(masterNames.filter(name => name !== leader)))
    const uptime = await until('the others are back with the new leader', 30, async () => {
      const metrics = await metricsOf(next)
      const back =
        numberAt(metrics, 'master/slaves_active') === 2 && numberAt(metrics, 'master/frameworks_active') === 1
      return back ? numberAt(metrics, 'master/uptime_secs') : undefined
    })
    await until('the frameworks have been told several times', 10, async () =>
      numberAt(await metricsOf(next), 'master/uptime_secs') > uptime + 2 ? true : undefined,
    )
    cluster.start(leader, 'mesos-master')
    cluster.start('a2', 'mesos-agent')
    cluster.setFault('a2', 'agent-does-not-re-register', false)
    await settled(await leaderNow())
    expect(await tasksOf(cluster.address('m1'))).toEqual(before)
  })

  test('Mesos and Marathon tell the same of a task that fails, and of one whose check has no result yet', async () => {
    const leader = cluster.address(await leaderNow())
    await expectAgreementOnTasks(async (port, method, path, body) => {
      const url = `http://${port === 5050 ? leader : cluster.address('m1')}:${port}${path}`
      const answer = await fetch(url, { method, headers: { 'Content-Type': 'application/json' }, body: body ?? null })
      return answer.text()
    })
    await settled(await leaderNow())
  })

  test('without a quorum a leader is elected, answers as an empty one, and exits', async () => {
    const leader = await leaderNow()
    const [gone = 'm1', last = 'm2'] = masterNames.filter(name => name !== leader)
    await cluster.stop(gone, 'mesos-master')
    await cluster.stop(leader, 'mesos-master')
    const host = cluster.address(last)
    await until('the last one is elected', 20, async () =>
      numberAt(await snapshotOf(host), 'master/elected') === 1 ? true : undefined,
    )
    expect(await differences('quorum_lost/elected_without_quorum', host, 5050)).toEqual([])
    await until('it exits after the fetch time-out', 20, async () =>
      cluster.runs(last, 'mesos-master') ? undefined : true,
    )
    expect(cluster.log(last, 'mesos-master')).toContain('Failed to recover registry')
    for (const name of masterNames) cluster.start(name, 'mesos-master')
    await settled(await leaderNow())
  })

  test('a leader that loses the others and ZooKeeper looks healthy, until only its log members drop', async () => {
    const leader = await leaderNow()
    for (const name of masterNames.filter(other => other !== leader)) {
      await cluster.stop(name, 'mesos-master', 'SIGKILL')
      await cluster.stop(name, 'exhibitor')
    }
    const last = await until('it counts itself alone', 10, async () => {
      const metrics = await metricsOf(cluster.address(leader))
      return numberAt(metrics, 'registrar/log/ensemble_size') === 1 ? metrics : undefined
    })
    expect(last).toMatchObject({ 'master/elected': 1, 'registrar/log/recovered': 1, 'master/slaves_active': 3 })
    await until('it exits', 10, async () => (cluster.runs(leader, 'mesos-master') ? undefined : true))
  })

  test('every Marathon has exited when that interrupted its connection to ZooKeeper, standbys too', async () => {
    const exitCodes = () => masterNames.map(name => cluster.exitCode(name, 'marathon'))
    await expect.poll(exitCodes, { timeout: hangLimitMs }).toEqual([101, 101, 101])
    for (const name of masterNames) expect(cluster.log(name, 'marathon')).toContain('ZooKeeper is interrupted')
  })
})

test("the lab's protobuf reads a real master's registry as Mesos prints it, and writes what reads the same", async () => {
  const bytes = await readFile(join(recordings, 'replicated_log.last_registry.bin'))
  const printed = parseJson(await readFile(join(recordings, 'replicated_log.last_registry.json'), 'utf8'))
  const decoded = decode(registry, bytes)
  expect(sorted(decoded)).toEqual(printed)
  expect(decode(registry, encode(registry, decoded))).toEqual(decoded)
})
