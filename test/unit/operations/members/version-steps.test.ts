// What each step between versions needs, and until when the old version reads the data.
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { readClassPath } from '../../../../src/operations/members/inspect-server.ts'
import { findUnreadableData } from '../../../../src/operations/members/old-version-reads.ts'
import { findVersionStepNeeds, type ServerFacts } from '../../../../src/operations/members/version-steps.ts'
import { aclVector, buffer, int, logFile, snapshotFile, string } from '../../formats/zookeeper/write-files.ts'

function needs(version: string, to: string, facts: Partial<ServerFacts> = {}, settings: Record<string, string> = {}) {
  const usual = {
    ownPorts: [2181],
    portsOfOtherPrograms: [22],
    hasSnapshot: true,
    mayUseDigestMd5: false,
    hasHeapLimit: true,
  }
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

describe('to 3.10', () => {
  const listens = { ownPorts: [2181, 8080] }

  test('an AdminServer that is in use stays, also on a port of the operator', () => {
    expect(needs('3.9.7', '3.10.0', listens).settingLines).toEqual(['admin.enableServer=true'])
    expect(needs('3.9.7', '3.10.0', { ownPorts: [9090] }, { 'admin.serverPort': '9090' })).toMatchObject({
      settingLines: ['admin.enableServer=true'],
      notes: expect.arrayContaining([expect.stringContaining('AdminServer on port 9090')]),
    })
  })

  test.each([
    ['does not listen', {}, {}],
    ['has lost its port to another program', { portsOfOtherPrograms: [8080] }, {}],
    ['is on already', listens, { 'admin.enableServer': 'TRUE' }],
    ['is off, while the server has that port for something else', listens, { 'admin.enableServer': 'false' }],
  ])('an AdminServer that %s needs nothing', (_, facts, settings) => {
    expect(needs('3.9.7', '3.10.0', facts, settings)).toMatchObject({ settingLines: [], problems: [] })
  })

  test('a value that only 3.9 takes for "on" is left to the operator', () => {
    expect(needs('3.9.7', '3.10.0', listens, { 'admin.enableServer': 'yes' })).toMatchObject({
      settingLines: [],
      problems: [expect.stringContaining('set admin.enableServer to true or false')],
    })
  })

  test('Prometheus keeps the port that was its default', () => {
    const provider = {
      'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    }

    expect(needs('3.9.7', '3.10.0', {}, provider).settingLines).toEqual(['metricsProvider.httpPort=7000'])
    expect(needs('3.9.7', '3.10.0', {}, { ...provider, 'metricsProvider.httpPort': '9141' }).settingLines).toEqual([])
  })

  test('a purge interval that it would miscount must be lowered', () => {
    expect(needs('3.9.7', '3.10.0', {}, { 'autopurge.purgeInterval': '596' }).problems).toEqual([])
    expect(needs('3.9.7', '3.10.0', {}, { 'autopurge.purgeInterval': '597' }).problems).toHaveLength(1)
  })

  test('only the step into 3.10 needs another Java', () => {
    expect(needs('3.9.7', '3.10.0').minJavaVersion).toBe(17)
    expect(needs('3.8.8', '3.9.7').minJavaVersion).toBeUndefined()
    expect(needs('3.10.0', '3.10.1').minJavaVersion).toBeUndefined()
  })
})

test('members in FIPS mode are told that their host names will be checked', () => {
  const notes = (settings: Record<string, string>) => needs('3.9.5', '3.9.7', {}, settings).notes.join()

  expect(notes({ sslQuorum: 'true' })).toContain('in FIPS mode too')
  expect(notes({ sslQuorum: 'true', 'fips-mode': 'false' })).not.toContain('in FIPS mode too')
  expect(notes({})).not.toContain('in FIPS mode too')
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
  ['/opt/kafka/bin/../libs/zookeeper-3.8.6.jar', { home: '/opt/kafka/libs', madeBy: 'hand' }],
  ['/opt/zk/bin/../share/zookeeper/zookeeper-3.8.6.jar', { home: '/opt/zk/share/zookeeper', madeBy: 'hand' }],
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
