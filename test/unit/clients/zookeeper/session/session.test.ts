// A session against real ZooKeeper servers: requests and their refusals, servers that die or freeze, re-attaching.
// @module-tag heavy

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { Secret } from '../../../../../src/base/secret.ts'
import { openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes, writeAcl } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { bootTimeClock } from '../../../../../src/clients/zookeeper/session/clock.ts'
import { NoClusterIdError, readClusterId } from '../../../../../src/clients/zookeeper/session/cluster-id.ts'
import type { SessionOptions } from '../../../../../src/clients/zookeeper/session/connection.ts'
import {
  BadVersionError,
  NoAuthError,
  NodeExistsError,
  NoNodeError,
  NotEmptyError,
  SessionExpiredError,
} from '../../../../../src/clients/zookeeper/session/errors.ts'
import { sendSrvrCommand } from '../../../../../src/clients/zookeeper/session/four-letter.ts'
import {
  openZookeeperSession,
  resumeOrOpenSession,
  type ZookeeperSession,
} from '../../../../../src/clients/zookeeper/session/session.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import { unless } from '../../../../utils/needs.ts'
import { type Ensemble, type EnsembleMember, ensembleUnavailable, startEnsemble } from '../ensemble.ts'
import { until } from '../until.ts'

/** Real servers keep real time. A client has a sixth of this for each step. */
const timeoutMs = 12_000
const text = (words: string) => Buffer.from(words)
const real = (sentence: string, body: () => Promise<void>) => test(sentence, unless(ensembleUnavailable), body)

let ensemble: Ensemble
const sessions: ZookeeperSession[] = []

async function open(more: Partial<SessionOptions> = {}): Promise<ZookeeperSession> {
  const session = await openZookeeperSession({ endpoints: ensemble.members, timeoutMs, clock: bootTimeClock, ...more })
  sessions.push(session)
  return session
}

function memberOf(session: ZookeeperSession): EnsembleMember {
  const { state } = session
  const member = ensemble.members.find(({ name }) => state.kind === 'connected' && state.serverName === name)
  if (!member) throw new Error('not connected')
  return member
}

/** The leader last. */
async function followersFirst(): Promise<readonly EnsembleMember[]> {
  const modes = await Promise.all(ensemble.members.map(ensemble.mode))
  const leads = (member: EnsembleMember) => Number(modes[ensemble.members.indexOf(member)] === 'leader')
  return ensemble.members.toSorted((a, b) => leads(a) - leads(b))
}

beforeAll(async () => {
  if (!ensembleUnavailable)
    ensemble = await startEnsemble({ members: 3, tickTime: 200, maxSessionTimeoutMs: timeoutMs })
})
beforeEach(async () => {
  if (ensembleUnavailable) return
  await Promise.all(sessions.splice(0).map(session => session.close()))
  await ensemble.serving()
})
afterAll(async () => {
  for (const session of sessions) session.detach()
  await ensemble?.stop()
})

real('requests are answered, and refusals are told apart by class', async () => {
  const session = await open()

  expect(await session.create('/r', text('one'), 'persistent')).toBe('/r')
  expect(await session.create('/r/s', text(''), 'persistent')).toBe('/r/s')
  expect(await session.children('/r')).toEqual(['s'])
  await session.multi([{ set: '/r', data: text('two'), version: 0 }])
  const { data, stat } = await session.get('/r')
  expect(data.toString()).toBe('two')
  expect(stat).toMatchObject({ version: 1, ephemeralOwner: undefined })
  expect(await session.exists('/nowhere')).toBeUndefined()

  await expect(session.get('/nowhere')).rejects.toThrow(NoNodeError)
  await expect(session.create('/r', text(''), 'persistent')).rejects.toThrow(NodeExistsError)
  await expect(session.multi([{ set: '/r', data: text(''), version: 0 }])).rejects.toThrow(BadVersionError)
  await expect(session.delete('/r', 1)).rejects.toThrow(NotEmptyError)
})

real('a multi happens whole or not at all, and version 0 means version 0', async () => {
  const session = await open()
  await session.create('/v', text('0'), 'persistent')
  await session.multi([{ check: '/v', version: 0 }])
  await session.multi([{ set: '/v', data: text('1'), version: 0 }])

  const stale = session.multi([
    { create: '/w', data: text(''), mode: 'persistent' },
    { check: '/v', version: 0 },
  ])

  await expect(stale).rejects.toThrow(BadVersionError)
  await expect(session.multi([{ set: '/v', data: text('2'), version: 0 }])).rejects.toThrow(BadVersionError)
  await expect(session.multi([{ remove: '/v', version: 0 }])).rejects.toThrow(BadVersionError)
  expect(await session.exists('/w')).toBeUndefined()
})

real('what is guarded is refused with NoAuth, and opens with the password', async () => {
  const auth = new Secret('dcos-master:secret1')
  const owner = await openBatchClient({ endpoints: ensemble.members, timeoutMs, auth })
  await owner.call(opCodes.create, 'create', to =>
    writeAcl(to.string('/guarded').buffer(text('x')), [{ perms: 31, scheme: 'auth', id: '' }]).int(0),
  )
  await owner.close()

  const stranger = await open()
  await expect(stranger.get('/guarded')).rejects.toThrow(NoAuthError)

  const sameUser = await open({ auth })
  expect((await sameUser.get('/guarded')).data.toString()).toBe('x')
})

real('a session outlives the kill of its server, with its ephemeral znodes', async () => {
  const session = await open()
  await session.create('/mine', text(''), 'ephemeral')
  const { id } = session
  const first = memberOf(session)

  await first.kill()

  const stat = await session.exists('/mine')
  expect(stat?.ephemeralOwner).toBe(id)
  expect(memberOf(session)).not.toBe(first)
  first.start()
})

real('a frozen server is left for the next one before the session can expire', async () => {
  const session = await open({ endpoints: await followersFirst() })
  await session.create('/through-freeze', text(''), 'ephemeral')
  const frozen = memberOf(session)

  frozen.freeze()
  try {
    await until('another server', () => {
      const { state } = session
      return state.kind === 'connected' && state.serverName !== frozen.name
    })
    expect((await session.exists('/through-freeze'))?.ephemeralOwner).toBe(session.id)
  } finally {
    frozen.thaw()
  }
})

real('a session outlives a frozen leader and the election after it', async () => {
  const session = await open({ endpoints: (await followersFirst()).toReversed() })
  await session.create('/through-election', text(''), 'ephemeral')
  const { id } = session
  const leader = memberOf(session)

  leader.freeze()
  try {
    await until('a change to be committed again', () =>
      session.multi([{ check: '/through-election', version: 0 }]).then(
        () => true,
        () => false,
      ),
    )
    expect((await session.exists('/through-election'))?.ephemeralOwner).toBe(id)
    expect(memberOf(session)).not.toBe(leader)
  } finally {
    leader.thaw()
  }
})

real('a new session does not hang on a frozen first server', async () => {
  const endpoints = await followersFirst()
  const [first] = endpoints
  first?.freeze()
  try {
    const session = await open({ endpoints })
    expect(memberOf(session)).not.toBe(first)
  } finally {
    first?.thaw()
  }
})

real('with saved credentials another line has the session, and its ephemeral znodes, at once', async () => {
  const first = await open()
  await first.create('/kept', text(''), 'ephemeral')
  const { credentials } = first
  first.detach()

  const session = await resumeOrOpenSession({
    endpoints: ensemble.members,
    timeoutMs,
    clock: bootTimeClock,
    resume: credentials,
  })
  sessions.push(session)

  expect(session.id).toBe(credentials.id)
  expect((await session.exists('/kept'))?.ephemeralOwner).toBe(credentials.id)
})

real('credentials of a session that has ended are told, and a fresh session is opened instead', async () => {
  const first = await open()
  await first.create('/gone', text(''), 'ephemeral')
  const { credentials } = first
  await first.close()
  const options = { endpoints: ensemble.members, timeoutMs, clock: bootTimeClock, resume: credentials }

  await expect(openZookeeperSession(options)).rejects.toThrow(SessionExpiredError)
  const session = await resumeOrOpenSession(options)
  sessions.push(session)

  expect(session.id).not.toBe(credentials.id)
  expect(await session.exists('/gone')).toBeUndefined()
})

real('a session that nobody speaks for expires, and re-attaching says so', async () => {
  const options = { endpoints: ensemble.members, timeoutMs: timeoutMs / 2, clock: bootTimeClock }
  const left = await open(options)
  await left.create('/left', text(''), 'ephemeral')
  const { credentials } = left
  left.detach()
  const watcher = await open()

  await until('expiry', async () => (await watcher.exists('/left')) === undefined)

  await expect(openZookeeperSession({ ...options, resume: credentials })).rejects.toThrow(SessionExpiredError)
})

real('the cluster id is read, and what is none is refused', async () => {
  const session = await open()
  await expect(readClusterId(session)).rejects.toThrow(NoClusterIdError)
  await session.create('/cluster-id', text('2b1c1a5e-8d0f-4d2a-9c55-0123456789ab'), 'persistent')
  expect(await readClusterId(session)).toBe('2b1c1a5e-8d0f-4d2a-9c55-0123456789ab')
  await session.multi([{ set: '/cluster-id', data: text('<html>'), version: 0 }])
  await expect(readClusterId(session)).rejects.toThrow(/holds "<html>", wanted a UUID/)
})

real('srvr of real servers tells one leader and its followers', async () => {
  const states = await Promise.all(
    ensemble.members.map(async member => sendSrvrCommand(await member.connect(hangLimitMs), hangLimitMs)),
  )
  expect(states.map(({ mode }) => mode).sort()).toEqual(['follower', 'follower', 'leader'])
  for (const { version } of states) expect(version).toMatch(/^3\.\d+\.\d+$/)
})
