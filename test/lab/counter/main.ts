// Runs on a host of the lab, for counter.ts: counts in ZooKeeper, and watches every member. Usage: main.ts JSON
import { appendFileSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { type CounterEvent, counterPath, type MemberState } from './events.ts'
import { DisconnectedError, Session } from './session.ts'

export interface CounterSettings {
  readonly recordFile: string
  readonly port: number
  readonly members: readonly { readonly name: string; readonly address: string }[]
}

const writeEveryMs = 50
/** No server starts faster. */
const lookEveryMs = 200
const lookTimeoutMs = 5000

const { recordFile, port, members }: CounterSettings = JSON.parse(process.argv[2] ?? '')
const record = (event: CounterEvent) =>
  appendFileSync(recordFile, `${JSON.stringify({ ...event, atMs: Math.round(performance.now()) })}\n`)

async function count(): Promise<never> {
  let session = new Session()
  let number = 0
  for (let turn = 0; ; turn++, await pause(writeEveryMs)) {
    try {
      if (!(await session.connect(members[turn % members.length]?.address ?? '', port))) {
        record({ type: 'expired' })
        session = new Session()
        continue
      }
      if (number === 0) await session.create(counterPath)
      // A write without an answer may or may not have happened, so its number is not used again.
      for (; ; await pause(writeEveryMs))
        if (await session.create(`${counterPath}/${++number}`)) record({ type: 'acknowledged', number })
    } catch (error) {
      if (!(error instanceof DisconnectedError)) throw error
      record({ type: 'disconnected' })
    }
  }
}

/** Undefined where the server accepts the connection and says nothing. */
function askState(host: string): Promise<MemberState | undefined> {
  const { promise, resolve } = Promise.withResolvers<MemberState | undefined>()
  const socket = connect({ host, port, timeout: lookTimeoutMs })
  let answer: string | undefined
  socket.on('connect', () => {
    answer = ''
    socket.write('srvr')
  })
  socket.on('data', data => {
    answer += data.toString()
  })
  socket.on('timeout', () => socket.destroy())
  socket.on('error', () => undefined) // 'close' follows.
  socket.on('close', () => resolve(answer === undefined ? { mode: 'down' } : parseState(answer)))
  return promise
}

function parseState(answer: string): MemberState | undefined {
  if (answer.includes('not currently serving')) return { mode: 'waiting' }
  const mode = (['leader', 'follower', 'observer', 'standalone'] as const).find(it => answer.includes(`Mode: ${it}`))
  const version = /version: ([\d.]+)/.exec(answer)?.[1]
  const zxid = /^Zxid: (0x\w+)/m.exec(answer)?.[1]
  if (!mode || !version || !zxid) return undefined
  return { mode, version, ...(mode === 'leader' && { epoch: Number(BigInt(zxid) >> 32n) }) }
}

async function watch(name: string, address: string): Promise<never> {
  for (let last = ''; ; await pause(lookEveryMs)) {
    const state = await askState(address)
    if (!state || JSON.stringify(state) === last) continue
    last = JSON.stringify(state)
    record({ type: 'member', name, ...state })
  }
}

await Promise.all([count(), ...members.map(({ name, address }) => watch(name, address))])
