// Which steps between versions are allowed, what each needs, and until when the old version reads the data.
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { readClassPath } from '../../../../src/operations/members/inspect-server.ts'
import { findUnreadableData } from '../../../../src/operations/members/old-version-reads.ts'
import {
  checkVersionStep,
  findVersionStepNeeds,
  type ServerFacts,
} from '../../../../src/operations/members/version-steps.ts'
import { createRiskAcceptanceChecker } from '../../../../src/operations/upgrade/risks.ts'
import { aclVector, buffer, int, logFile, snapshotFile, string } from '../../formats/zookeeper/write-files.ts'

const acceptsNothing = createRiskAcceptanceChecker({}, 'ann')
const acceptsSkips = createRiskAcceptanceChecker({ accept: ['undocumented-path'], reason: 'tried' }, 'ann')

test.each([
  ['3.4.6', '3.4.14'],
  ['3.4.14', '3.5.10'],
  ['3.5.10', '3.6.4'],
  ['3.5.10', '3.8.6'],
  ['3.7.2', '3.8.6'],
  ['3.8.0', '3.9.5'],
])('%s to %s needs no acceptance', (from, to) => {
  expect(checkVersionStep(from, to, acceptsNothing)).toEqual([])
})

test.each([
  ['3.4.14', '3.9.5', 'upgrade to 3.5.10, then to 3.8.6 first'],
  ['3.5.7', '3.8.6', 'upgrade to 3.6.4, then to 3.7.2 first'],
  ['3.6.4', '3.8.6', 'upgrade to 3.7.2 first'],
  ['3.9.5', '3.10.0', expect.stringContaining('--accept undocumented-path')],
])('%s to %s is a skip that must be accepted', (from, to, advice) => {
  expect(() => checkVersionStep(from, to, acceptsNothing)).toThrow(
    expect.objectContaining({ next: expect.arrayContaining([advice]) }),
  )
  expect(checkVersionStep(from, to, acceptsSkips)).toEqual([{ what: 'undocumented-path', by: 'ann', reason: 'tried' }])
})

test.each([
  ['3.8.6', '3.9.3', 'go to 3.9.5'],
  ['3.7.2', '3.8.4', 'go to 3.8.6'],
  ['3.4.14', '3.5.6', 'go to 3.5.10'],
  ['3.9.5', '3.8.6', '3.8.6 is older than 3.9.5'],
])('%s to %s is refused, whatever is accepted', (from, to, says) => {
  expect(() => checkVersionStep(from, to, acceptsSkips)).toThrow(says)
})

function needs(version: string, to: string, facts: Partial<ServerFacts> = {}, settings: Record<string, string> = {}) {
  const usual = { javaMajor: 11, portsOfOthers: [22], hasSnapshot: true, mayUseDigestMd5: false, hasHeapLimit: true }
  return findVersionStepNeeds({ ...usual, version, getSetting: name => settings[name], ...facts }, to)
}

describe('from 3.4', () => {
  const whitelist = expect.stringMatching(/^4lw.commands.whitelist=.*mntr.*srvr/)

  test('monitoring keeps working, and no port is opened', () => {
    expect(needs('3.4.14', '3.5.10')).toMatchObject({ lines: [whitelist, 'admin.enableServer=false'], problems: [] })
  })

  test('logs without a snapshot are trusted', () => {
    expect(needs('3.4.14', '3.5.10', { hasSnapshot: false }).lines).toContain('snapshot.trust.empty=true')
    expect(needs('3.4.14', '3.5.10', {}, { 'snapshot.trust.empty': 'true' }).lines).toContain(
      'snapshot.trust.empty=true',
    )
    expect(needs('3.5.10', '3.8.6', { hasSnapshot: false }).lines).toEqual([])
  })

  test("the operator's settings stay", () => {
    expect(
      needs('3.4.14', '3.5.10', {}, { '4lw.commands.whitelist': 'srvr', 'admin.serverPort': '9090' }).lines,
    ).toEqual([])
  })

  test('the new heap limit is named unless there is one already', () => {
    expect(needs('3.4.14', '3.5.10', { hasHeapLimit: false }).notes.join()).toContain('ZK_SERVER_HEAP')
    expect(needs('3.4.14', '3.5.10').notes.join()).not.toContain('ZK_SERVER_HEAP')
  })
})

test('Java must be new enough, and the server restarted with it', () => {
  const restart = expect.stringMatching(/abandon this run.*dcosctl node restart --members/)
  for (const javaMajor of [7, undefined]) expect(needs('3.4.14', '3.5.10', { javaMajor }).remedy).toEqual(restart)
  expect(needs('3.4.14', '3.5.10').remedy).toBeUndefined()
  expect(needs('3.4.14', '3.5.10', { javaMajor: 7 }).problems).toEqual(['it has Java 7, and 3.5.10 needs 8'])
  expect(needs('3.9.5', '3.10.0').problems).toEqual(['it has Java 11, and 3.10.0 needs 17'])
  expect(needs('3.8.6', '3.9.5', { javaMajor: undefined }).problems).toHaveLength(1)
  expect(needs('3.8.6', '3.9.5', { javaMajor: 8 })).toMatchObject({ lines: [], problems: [] })
})

test('the AdminServer is turned off if its port is taken, unless the operator has chosen that port', () => {
  const taken = { portsOfOthers: [8080] }

  expect(needs('3.8.6', '3.9.5', taken)).toMatchObject({ lines: ['admin.enableServer=false'], problems: [] })
  expect(needs('3.8.6', '3.9.5', taken, { 'admin.enableServer': 'false' })).toMatchObject({ lines: [], problems: [] })
  expect(needs('3.8.6', '3.9.5', taken, { 'admin.serverPort': '8080' }).problems).toEqual([
    'another program has port 8080; change admin.serverPort',
  ])
})

test('fips-mode is turned off for DIGEST-MD5, and for the check of host names', () => {
  const digest = { mayUseDigestMd5: true }

  expect(needs('3.8.6', '3.9.5', digest).lines).toEqual(['fips-mode=false'])
  expect(needs('3.9.2', '3.9.5', digest).lines).toEqual(['fips-mode=false'])
  expect(needs('3.8.6', '3.9.5', {}, { sslQuorum: 'true' }).lines).toEqual(['fips-mode=false'])
  expect(needs('3.5.10', '3.8.6', digest).lines).toEqual([])
  expect(needs('3.8.6', '3.9.5', digest, { 'fips-mode': 'true' })).toMatchObject({
    lines: [],
    problems: [expect.stringContaining('DIGEST-MD5')],
  })
})

test('3.8 needs a logback.xml, and 3.6 no multiAddress while older members run', () => {
  expect(needs('3.5.10', '3.8.6', {}, { 'multiAddress.enabled': 'true' })).toMatchObject({
    needsLogback: true,
    problems: [expect.stringContaining('multiAddress')],
  })
  expect(needs('3.8.6', '3.9.5', {}, { 'multiAddress.enabled': 'true' })).toMatchObject({
    needsLogback: false,
    problems: [],
  })
})

test.each([
  [
    '/opt/zk/bin/../build/lib/*.jar:/opt/zk/bin/../lib/zookeeper-jute-3.8.6.jar:/opt/zk/bin/../lib/zookeeper-3.8.6.jar:',
    { home: '/opt/zk', madeBy: 'script' },
  ],
  ['/opt/zk/bin/../lib/log4j-1.2.17.jar:/opt/zk/bin/../zookeeper-3.4.14.jar', { home: '/opt/zk', madeBy: 'script' }],
  ['conf:lib/*', { home: '/srv/zk', madeBy: 'wildcard' }],
  ['/opt/zk/zookeeper-3.4.14.jar:/opt/zk/lib/*', { home: '/opt/zk', madeBy: 'wildcard' }],
  ['/opt/zk/lib/zookeeper-3.8.6.jar:/opt/zk/lib/slf4j-api-2.0.13.jar', { home: '/opt/zk', madeBy: 'hand' }],
  ['/etc/zookeeper/conf:/usr/share/java/zookeeper.jar', undefined],
])('the class path %s', (classPath, expected) => {
  expect(readClassPath({ command: ['java', '-cp', classPath, 'Main'], folder: '/srv/zk' })).toEqual(expected)
})

describe('an older version', () => {
  const open = aclVector([{ perms: 31, scheme: 'world', id: 'anyone' }])
  const create = Buffer.concat([string('/a'), buffer(null), open, Buffer.of(0), int(1)])
  const container = Buffer.concat([string('/a'), buffer(null), open, int(1)])
  const log = (type: number, body: Buffer, zxid = 6n) => logFile([{ session: 1n, zxid, time: 0, type, body }], 64)
  const zeros = { czxid: 0n, mzxid: 0n, pzxid: 0n, ctime: 0, mtime: 0, version: 0, cversion: 0, aversion: 0 }
  const znode = (path: string, ephemeralOwner: bigint) => ({ ...zeros, path, data: null, aclId: -1n, ephemeralOwner })
  const snapshot = (owner: bigint) =>
    snapshotFile({ sessions: [], acls: [], znodes: [znode('', 0n), znode('/locks', owner)] })
  const find = (version: string, files: Record<string, Buffer>) =>
    findUnreadableData(version, Object.keys(files), async file => Readable.from([files[file]]))

  test('3.4 reads what its own clients wrote, and skips logs before the snapshot', async () => {
    const files = { 'log.1': log(15, create, 1n), 'snapshot.5': snapshot(77n), 'log.6': log(1, create) }

    expect(await find('3.4.14', files)).toBeUndefined()
  })

  test.each([
    ['a create with a stat', log(15, create)],
    ['a container', log(19, container)],
    ['a container in a multi', log(14, Buffer.concat([int(1), int(19), buffer(container)]))],
  ])("3.4 can't replay %s, and 3.5 can", async (_, bytes) => {
    const files = { 'snapshot.5': snapshot(0n), 'log.6': bytes }

    expect(await find('3.4.14', files)).toBe('transaction 0x6 in log.6 is of a kind that came with 3.5')
    expect(await find('3.5.10', files)).toBeUndefined()
  })

  test.each([-(2n ** 63n), BigInt.asIntN(64, 0xff00_0000_0000_03e8n)])(
    '3.4 would take the owner %s for a session',
    async owner => {
      expect(await find('3.4.14', { 'snapshot.5': snapshot(owner) })).toBe(
        '/locks in snapshot.5 is a container or TTL znode',
      )
    },
  )

  test("3.5 can't read a compressed snapshot, and 3.6 can", async () => {
    const files = { 'snapshot.5': snapshot(0n), 'snapshot.9.gz': Buffer.alloc(1) }

    expect(await find('3.5.10', files)).toBe('snapshot.9.gz is compressed')
    expect(await find('3.6.4', files)).toBeUndefined()
  })
})
