// Simulated Marathon (unit dcos-marathon, port 8080): elected in the real ZooKeeper, keeps its apps' instances on the agents.

import { existsSync, readFileSync } from 'node:fs'
import { Scheduler } from '../real-mesos/scheduler.ts'
import { faultIsOn } from './faults.ts'
import { type Answer, json, plain, type Request, serve, unauthorized } from './http.ts'
import { isObject, type Json, parseJson, textAt } from './json.ts'
import { messageOf, type ToFramework } from './lab-messages.ts'
import { LeaderLatch } from './leader-latch.ts'
import { passOn } from './leader-proxy.ts'
import { dial, type Link } from './link.ts'
import { answerAsLeader } from './marathon-api.ts'
import { MarathonInstances } from './marathon-instances.ts'
import { MarathonState } from './marathon-state.ts'
import { keepFrameworkId, loadFrameworkId, marathonSettingsOf } from './marathon-store.ts'
import { type MarathonFacts, metrics } from './marathon-views.ts'
import { componentsOf, installedVersion, nodePath, readNodeConfig } from './node-config.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

const port = 8080
const config = readNodeConfig()
const { address, timing } = config
const self = `${address}:${port}`
const version = componentsOf(installedVersion(config)).marathon
const startTime = Date.now() / 1000

let leaderSince: number | undefined
let state: MarathonState | undefined
let instances: MarathonInstances | undefined
let frameworkId = ''
let link: Link | Scheduler | undefined

// A real client picks any server. Beginning with the next master's lets each turn interrupt another master's Marathon.
const next = config.masters.findIndex(master => master.address === address) + 1
const latch = new LeaderLatch({
  servers: [...config.masters.slice(next), ...config.masters.slice(0, next)].map(master => `${master.address}:2181`),
  exitsWhenInterrupted: true,
  sessionTimeout: timing.marathonSession,
  election: '/marathon/leader-curator',
  self,
  lead,
})

const facts = (): MarathonFacts => ({
  address,
  version,
  elected: latch.leader === self,
  leader: latch.leader,
  frameworkId,
  leaderSince,
  startTime,
  apps: state?.apps ?? [],
  deployments: state?.deployments ?? [],
  tasks: state?.tasks ?? [],
  deploymentRuns: faultIsOn(config.root, 'deployment-running'),
})

function readDeploymentSeconds(): number {
  const file = nodePath(config, '/var/lib/lab/settings/deployment-seconds')
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : 1
}

async function lead(session: ZookeeperSession): Promise<void> {
  const loaded = await MarathonState.load(session, marathonSettingsOf(config), readDeploymentSeconds)
  instances = new MarathonInstances(session, loaded)
  await instances.load()
  state = loaded
  frameworkId = await loadFrameworkId(session)
  leaderSince = Date.now() / 1000
  console.log('Elected as the leading Marathon')
  setInterval(() => keepSubscribed(session), 500)
}

let dialing = false
async function keepSubscribed(session: ZookeeperSession): Promise<void> {
  if (link !== undefined || dialing) return
  dialing = true
  await subscribe(session).catch((error: unknown) =>
    console.log(`not subscribed: ${error instanceof Error ? error.message : error}`),
  )
  dialing = false
}

async function subscribe(session: ZookeeperSession): Promise<void> {
  const [first] = (await session.children('/mesos')).filter(name => name.startsWith('json.info_')).sort()
  const found = first === undefined ? undefined : parseJson(await session.read(`/mesos/${first}`))
  const master = isObject(found) ? textAt(found, 'hostname') : ''
  if (master === '') return
  const listener = {
    message: (line: Json) => {
      receive(session, messageOf<ToFramework>(line)).catch((error: unknown) => console.error(error))
    },
    close: () => {
      if (made === link) link = undefined
    },
  }
  const made: Link | Scheduler =
    config.mesos === 'real'
      ? new Scheduler(master, listener)
      : await dial({ address: master, port: 5050, path: '/lab/framework', from: address }, 2_000, listener)
  link = made
  const webuiUrl = `http://${self}`
  made.send({ kind: 'subscribe', id: frameworkId, name: 'marathon', role: 'slave_public', hostname: address, webuiUrl })
}

let reconciling = false
async function receive(session: ZookeeperSession, message: ToFramework): Promise<void> {
  if (message.kind === 'subscribed') {
    frameworkId = message.id
    await keepFrameworkId(session, frameworkId)
    return
  }
  if (!instances || reconciling) return
  reconciling = true
  await instances
    .reconcile(message, reply => link?.send(reply))
    .finally(() => {
      link?.send({ kind: 'answer-offers', ids: message.offers.flatMap(({ ids = [] }) => ids) })
      reconciling = false
    })
}

/** Changes are taken one after the other. */
let changing: Promise<unknown> = Promise.resolve()

async function answer(request: Request): Promise<Answer> {
  if (faultIsOn(config.root, 'unauthorized')) return unauthorized
  const { leader } = latch
  // A standby forwards every path (mesosphere/marathon LeaderProxyFilter).
  if (leader === self && state) return asLeader(request, state)
  if (leader === undefined || leader === self) return json({ message: 'Could not determine the current leader' }, 502)
  if (request.headers['x-marathon-via'] === `1.1 ${self}`) return json({ message: 'Detected proxying loop.' }, 502)
  return passOn(request, leader, { 'X-Marathon-Leader': `http://${leader}` })
}

async function asLeader(request: Request, leading: MarathonState): Promise<Answer> {
  if (request.path === '/ping') return plain(200, 'pong')
  if (request.method === 'DELETE' && request.path === '/v2/leader') return abdicate()
  if (request.path === '/metrics') return json(metrics(facts()))
  if (request.method === 'GET') return answerAsLeader(request, leading, facts())
  const done = changing.then(() => answerAsLeader(request, leading, facts()))
  changing = done.catch(() => undefined)
  return done
}

/** A real Marathon gives up its lead by ending, and systemd starts it again. */
function abdicate(): Answer {
  setTimeout(() => process.exit(0), 500)
  return json({ message: 'Leadership will be abdicated shortly' })
}

await serve(address, port, answer)
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(0))
console.log(`Marathon ${version} (simulated) on ${self}`)
