// Simulated Exhibitor (unit dcos-exhibitor, port 8181): keeps the master's real ZooKeeper server running and answers
// Exhibitor's REST as recorded from the one of DC/OS (test/fixtures/exhibitor).
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { exhibitorTls } from './exhibitor-tls.ts'
import { faultIsOn } from './faults.ts'
import { askWord } from './four-letter-word.ts'
import { type Answer, answering, empty, html, json, listen, type Request, serve, unauthorized } from './http.ts'
import { isObject, type Json, parseJson, textAt } from './json.ts'
import { firstBootFile, nodePath, readNodeConfig } from './node-config.ts'
import { ZookeeperServer } from './zookeeper-server.ts'

const states = { latent: 0, down: 1, 'not serving': 2, serving: 3 } as const
type State = keyof typeof states
type Row = { readonly state: State; readonly isLeader: boolean }

const config = readNodeConfig()
const server = new ZookeeperServer(config)
const secured = exhibitorTls(config)

/** How its server was when Exhibitor last looked: on DC/OS every 30 s. */
let own: Row = { state: 'latent', isLeader: false }

async function look(): Promise<Row> {
  const answer = await askWord(config.address, 'srvr', 1_000)
  if (answer.kind === 'refused') return { state: 'down', isLeader: false }
  if (answer.kind === 'silent' || !answer.text.includes('Mode:')) return { state: 'not serving', isLeader: false }
  return { state: 'serving', isLeader: /Mode: (leader|standalone)/.test(answer.text) }
}

function secondsUntilNextLook(): number {
  const file = nodePath(config, '/var/lib/lab/settings/exhibitor-seconds')
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : config.timing.exhibitorPoll / 1000
}

/** The first look of the real one finds no server and starts it; the lab's runs already, and is called `down` as there. */
async function watch(): Promise<void> {
  await wait(secondsUntilNextLook() * 1000)
  own = { state: 'down', isLeader: false }
  for (;;) {
    await wait(secondsUntilNextLook() * 1000)
    own = await look()
  }
}

/** Where the others ask for this one's row. The real ones do that at 8181, too, with their own certificate and login. */
const peerPort = 8182
const peerRow = async (): Promise<Answer> => json({ ...own, tls: secured !== undefined })

/** One that speaks TLS and one that doesn't call each other down. */
async function rowOf(address: string): Promise<Row> {
  if (address === config.address) return own
  try {
    const answer = await fetch(`http://${address}:${peerPort}/`, { signal: AbortSignal.timeout(1_000) })
    const said = parseJson(await answer.text())
    const state = textAt(said, 'state')
    if (isObject(said) && said.tls === (secured !== undefined) && isState(state))
      return { state, isLeader: said.isLeader === true }
  } catch {
    // Its Exhibitor does not answer.
  }
  return { state: 'down', isLeader: false }
}

const isState = (text: string): text is State => text in states

async function statusRow({ address }: { address: string }): Promise<Json> {
  const { state, isLeader } = await rowOf(address)
  return { code: states[state], description: state, hostname: address, isLeader }
}

const ownState = (): Json => ({
  switches: { restarts: true, cleanup: true, backups: true },
  state: states[own.state],
  description: own.state,
  isLeader: own.isLeader,
})

async function systemState(): Promise<Json> {
  const answer = await askWord(config.address, 'ruok', 1_000)
  const serverId = config.masters.findIndex(({ address }) => address === config.address) + 1
  return {
    version: '1.5.6 (simulated)',
    running: answer.kind === 'answered' && answer.text === 'imok',
    backupActive: false,
    extraHeadingText: '',
    config: {
      rollInProgress: false,
      rollStatus: 'n/a',
      rollPercentDone: 0,
      hostname: config.address,
      serverId,
      serversSpec: config.masters.map(({ address }, index) => `${index + 1}:${address}`).join(','),
      zookeeperDataDirectory: '/var/lib/dcos/exhibitor/zookeeper/snapshot',
      zookeeperLogDirectory: '/var/lib/dcos/exhibitor/zookeeper/transactions',
      clientPort: 2181,
      connectPort: 2888,
      electionPort: 3888,
      zooCfgExtra: { tickTime: String(config.timing.zookeeperTick), initLimit: '10', syncLimit: '5' },
    },
  }
}

const wantsPassword: Answer = {
  status: 401,
  headers: { 'Content-Type': 'text/html;charset=iso-8859-1', 'WWW-Authenticate': 'basic realm="DCOS"' },
  body: '<html><head><title>Error 401 Unauthorized</title></head></html>\n',
}

/** Paths that change something in spite of being GETs. They are not carried out here; tests read who called them. */
const changing =
  /^\/exhibitor\/v1\/(cluster\/(start|stop|restart|set)\b|config\/(rollback-rolling|force-commit-rolling|set)\b)/

function recordChange(request: Request): void {
  const log = nodePath(config, '/var/lib/lab/exhibitor-changing-calls')
  mkdirSync(dirname(log), { recursive: true })
  appendFileSync(log, `${new Date().toISOString()} ${request.method} ${request.path}\n`)
}

async function answer(request: Request): Promise<Answer> {
  if (faultIsOn(config.root, 'unauthorized')) return unauthorized
  const { path } = request
  // As recorded: with exhibitor_admin_password, nothing else is open.
  if (faultIsOn(config.root, 'exhibitor-password') && path !== '/exhibitor/v1/cluster/status') return wantsPassword
  if (changing.test(path)) {
    recordChange(request)
    return json({ message: 'OK', succeeded: true })
  }
  if (path === '/exhibitor/v1/cluster/status') return json(await Promise.all(config.masters.map(statusRow)))
  if (path === '/exhibitor/v1/cluster/list') return json({ servers: config.masters.map(m => m.address), port: 2181 })
  if (path === '/exhibitor/v1/cluster/state') return json(ownState())
  if (path === '/exhibitor/v1/config/get-state') return json(await systemState())
  const word = /^\/exhibitor\/v1\/cluster\/4ltr\/([a-z]{4})$/.exec(path)?.[1]
  if (word !== undefined) {
    const said = await askWord(config.address, word, 1_000)
    return json(said.kind === 'answered' ? said.text || '* unknown *' : '')
  }
  return path === '/exhibitor/v1/ui/index.html' ? html : empty(404)
}

async function finishFirstBoot(): Promise<void> {
  if (!existsSync(nodePath(config, firstBootFile))) return
  try {
    await (await import('./first-boot.ts')).fillZookeeper(config)
  } catch (error) {
    console.error('ZooKeeper is not filled yet:', error)
    setTimeout(finishFirstBoot, 1_000)
  }
}

server.start()
const http = secured
  ? await listen(secured(answering(answer)), config.address, 8181)
  : await serve(config.address, 8181, answer)
await serve(config.address, peerPort, peerRow)
void watch()
void finishFirstBoot()

for (const signal of ['SIGTERM', 'SIGINT'] as const) {
  process.once(signal, () => {
    http.close()
    server.stop().then(() => process.exit(0))
  })
}
console.log(`Exhibitor (simulated) on ${config.address}:8181`)
