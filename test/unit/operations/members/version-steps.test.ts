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
import { aclVector, buffer, int, logFile, snapshotFile, string } from '../../formats/zookeeper/write-files.ts'

test.each([
  ['3.4.6', '3.4.14'],
  ['3.4.14', '3.5.10'],
  ['3.5.10', '3.6.4'],
  ['3.5.10', '3.8.6'],
  ['3.7.2', '3.8.6'],
  ['3.8.0', '3.9.5'],
  ['3.9.5', '3.10.0'],
  // The running release has the same bugs.
  ['3.8.0', '3.8.4'],
  ['3.7.2', '3.8.4'],
])('%s to %s needs no acceptance', (from, to) => {
  expect(checkVersionStep(from, to)).toEqual([])
})

test.each([
  ['3.4.14', '3.9.5', 'upgrade to 3.5.10, then to 3.8.6 first'],
  ['3.5.7', '3.8.6', 'upgrade to 3.6.4, then to 3.7.2 first'],
  ['3.6.4', '3.8.6', 'upgrade to 3.7.2 first'],
  ['3.4.5', '3.5.10', 'upgrade to 3.4.14 first'],
  ['3.8.6', '3.10.0', 'upgrade to 3.9.6 first'],
])('%s to %s is a skip that must be accepted', (from, to, advice) => {
  expect(checkVersionStep(from, to)).toMatchObject([
    { name: 'undocumented-path', extent: [`${from} to ${to}`], ways: [advice] },
  ])
})

test.each([
  ['3.8.6', '3.9.3', 'go to 3.9.6'],
  ['3.8.6', '3.9.2', 'ZOOKEEPER-4846'],
  ['3.4.14', '3.5.6', 'go to 3.5.10'],
])('%s to %s brings a known bug, which must be accepted by name', (from, to, says) => {
  expect(checkVersionStep(from, to)).toMatchObject([{ name: 'known-bug', description: expect.stringContaining(says) }])
})

test('a downgrade is refused, whatever is accepted', () => {
  expect(() => checkVersionStep('3.9.5', '3.8.6')).toThrow('3.8.6 is older than 3.9.5')
})

function needs(version: string, to: string, facts: Partial<ServerFacts> = {}, settings: Record<string, string> = {}) {
  const usual = { portsOfOtherPrograms: [22], hasSnapshot: true, mayUseDigestMd5: false, hasHeapLimit: true }
  return findVersionStepNeeds({ ...usual, version, getSetting: name => settings[name], ...facts }, to)
}

describe('from 3.4', () => {
  const whitelist = expect.stringMatching(/^4lw.commands.whitelist=.*mntr.*srvr/)

  test('monitoring keeps working, and no port is opened', () => {
    expect(needs('3.4.14', '3.5.10')).toMatchObject({
      settingLines: [whitelist, 'admin.enableServer=false'],
      problems: [],
    })
  })

  test('logs without a snapshot are trusted', () => {
    expect(needs('3.4.14', '3.5.10', { hasSnapshot: false }).settingLines).toContain('snapshot.trust.empty=true')
    expect(needs('3.4.14', '3.5.10', {}, { 'snapshot.trust.empty': 'true' }).settingLines).toContain(
      'snapshot.trust.empty=true',
    )
    expect(needs('3.5.10', '3.8.6', { hasSnapshot: false }).settingLines).toEqual([])
  })

  test("the operator's settings stay", () => {
    expect(
      needs('3.4.14', '3.5.10', {}, { '4lw.commands.whitelist': 'srvr', 'admin.serverPort': '9090' }).settingLines,
    ).toEqual([])
  })

  test('the new heap limit is named unless there is one already', () => {
    expect(needs('3.4.14', '3.5.10', { hasHeapLimit: false }).notes.join()).toContain('ZK_SERVER_HEAP')
    expect(needs('3.4.14', '3.5.10').notes.join()).not.toContain('ZK_SERVER_HEAP')
  })
})

test('the AdminServer is turned off if its port is taken, unless the operator has chosen that port', () => {
  const taken = { portsOfOtherPrograms: [8080] }

  expect(needs('3.8.6', '3.9.5', taken)).toMatchObject({ settingLines: ['admin.enableServer=false'], problems: [] })
  expect(needs('3.8.6', '3.9.5', taken, { 'admin.enableServer': 'false' })).toMatchObject({
    settingLines: [],
    problems: [],
  })
  expect(needs('3.8.6', '3.9.5', taken, { 'admin.serverPort': '8080' }).settingLines).toEqual([])
})

test('fips-mode is turned off for DIGEST-MD5, and for the check of host names', () => {
  const digest = { mayUseDigestMd5: true }

  expect(needs('3.8.6', '3.9.5', digest).settingLines).toEqual(['fips-mode=false'])
  expect(needs('3.9.5', '3.9.6', digest).settingLines).toEqual(['fips-mode=false'])
  expect(needs('3.9.2', '3.9.5', digest).settingLines).toEqual(['fips-mode=false'])
  expect(needs('3.8.6', '3.9.5', {}, { sslQuorum: 'true' }).settingLines).toEqual(['fips-mode=false'])
  expect(needs('3.5.10', '3.8.6', digest).settingLines).toEqual([])
  expect(needs('3.8.6', '3.9.5', digest, { 'fips-mode': 'true' })).toMatchObject({
    settingLines: [],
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
  expect(readClassPath({ argv: ['java', '-cp', classPath, 'Main'], cwd: '/srv/zk' })).toEqual(expected)
  expect(readClassPath({ argv: ['java', 'Main'], classPathVariable: classPath, cwd: '/srv/zk' })).toEqual(expected)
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

  test('before 3.7.2 and 3.8.2 would skip a multi with a create that returns a stat', async () => {
    const multi = (zxid: bigint) => log(14, Buffer.concat([int(1), int(15), buffer(create)]), zxid)
    const files = { 'snapshot.5': snapshot(0n), 'log.6': multi(6n) }

    for (const version of ['3.5.10', '3.6.4', '3.7.1', '3.8.1'])
      expect(await find(version, files)).toContain('silently skip')
    for (const version of ['3.7.2', '3.8.2', '3.9.0']) expect(await find(version, files)).toBeUndefined()
    expect(await find('3.6.4', { 'snapshot.5': snapshot(0n), 'log.4': multi(4n) })).toBeUndefined()
  })

  test("3.5 can't read a compressed snapshot, and 3.6 can", async () => {
    const files = { 'snapshot.5': snapshot(0n), 'snapshot.9.gz': Buffer.alloc(1) }

    expect(await find('3.5.10', files)).toBe('snapshot.9.gz is compressed')
    expect(await find('3.6.4', files)).toBeUndefined()
  })
})
