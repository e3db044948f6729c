// --kafka-brokers: the files of real brokers behind SSH servers on loopback, each with a folder as its only disk.
// @module-tag heavy

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { DcosctlError } from '../../../../../src/base/errors.ts'
import { terminalReporter } from '../../../../../src/cli/terminal-reporter.ts'
import { formatKnownHostsName } from '../../../../../src/clients/ssh/known-hosts.ts'
import { connectionStringFileSchema } from '../../../../../src/cluster/config/schema.ts'
import { createClusterContext } from '../../../../../src/cluster/context/open.ts'
import { withAnyHost } from '../../../../../src/cluster/context/separate-login.ts'
import { listReplicasOfBrokers } from '../../../../../src/operations/restore/applications/kafka/brokers.ts'
import { parseKafkaReplicaReport } from '../../../../../src/operations/restore/applications/kafka/replica-report.ts'
import { parseKafkaBrokers } from '../../../../../src/plan/kafka-brokers.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { fakeServer } from '../../../clients/ssh/fake-server.ts'
import { makeKey } from '../../../clients/ssh/keys.ts'
import { assess, empty, recordingOf, replicaList } from './recordings.ts'

/** The hosts k1 and k2 have the brokers 1 and 2 in `data`. The key of k3 is unknown. */
async function startHosts() {
  const root = scratch()
  const key = await makeKey(root, 'key')
  const at = (path: string) => join(root, path)
  function write(path: string, text: string): void {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), text.replaceAll('ROOT', root), { mode: 0o755 })
  }
  execFileSync('tar', ['xzf', recordingOf('brokers')], { cwd: root })
  for (const id of [1, 2, 3]) {
    write(`bin${id}/df`, `#!/bin/sh\necho Mounted on; echo ROOT/k${id}`)
    // Of this machine's processes, a host sees only those that the test has started for it.
    const own = `[ "$1" != -lsxzE ] || set -- "$1" "$2" /dev/null $(cat ROOT/processes${id} 2>/dev/null)`
    write(`bin${id}/grep`, `#!/bin/sh\n${own}\nexec /bin/grep "$@"`)
    const env = { PATH: `${at(`bin${id}`)}:${process.env.PATH}` }
    const server = await fakeServer({ hostKey: key, accepts: key, env })
    onTestFinished(() => server.close())
    appendFileSync(at('config'), `Host k${id}\nHostName 127.0.0.1\nPort ${server.port}\n`)
    if (id === 3) continue
    appendFileSync(at('known'), `${formatKnownHostsName('127.0.0.1', server.port)} ${key.public}\n`)
    cpSync(at(`broker${id}`), at(`k${id}/data`), { recursive: true })
    write(`k${id}/etc/server.properties`, `log.dirs=ROOT/k${id}/data\n`)
  }
  const file = connectionStringFileSchema.parse({
    kind: 'zookeeper',
    cluster: fakeContext().ctx.file.cluster,
    connect: '127.0.0.1:2181',
    ssh: { user: 'ann', sudo: false, identities: [key.file], knownHosts: [at('known')], config: at('config') },
  })
  const list = (value: string) =>
    listReplicasOfBrokers(createClusterContext(file, {}, terminalReporter), value.replaceAll('ROOT', root))
  return {
    at,
    write,
    list,
    listFolders: async (value: string) => (await list(value)).map(({ source }) => source?.path.replace(root, 'ROOT')),
    async refusalOf(value: string): Promise<string> {
      const error = await list(value).catch((thrown: unknown) => thrown)
      if (!(error instanceof DcosctlError) || error.code !== 'REFUSED') throw new Error(`not refused: ${error}`)
      return [error.message, ...error.next].join('\n').replaceAll(root, 'ROOT')
    },
    /** Gives broker 1 a second folder. */
    addDisk: (path: string) => cpSync(at('k1/data/meta.properties'), at(`${path}/meta.properties`)),
    async startBroker(id: number, lock?: string) {
      const [program = '', ...args] = [...(lock ? ['flock', '-F', at(lock)] : []), 'sh', '-c', 'echo; read -r line']
      const broker = spawn(program, [...args, 'kafka.Kafka'])
      onTestFinished(() => void broker.kill())
      await once(broker.stdout, 'data')
      write(`processes${id}`, `/proc/${broker.pid}/cmdline`)
    },
  }
}
type Hosts = Awaited<ReturnType<typeof startHosts>>

test('the list is that of the script, with the time at which each folder last changed', async () => {
  const { at, list } = await startHosts()
  utimesSync(at('k1/data'), 1000, 1000)

  const reports = await list('k1,k2')

  expect(reports).toMatchObject(parseKafkaReplicaReport(replicaList).map(({ timeMs: _, ...rest }) => rest))
  expect(reports[0]?.source).toEqual({ host: 'k1', path: at('k1/data'), changedMs: 1_000_000 })
})

test('the folder of a deleted topic is not listed', async () => {
  const { at, list } = await startHosts()
  cpSync(at('k1/data/later-0'), at(`k1/data/erased-0.${'1'.repeat(32)}-delete`), { recursive: true })

  const [report] = await list('k1')

  expect(report?.replicas).toEqual(parseKafkaReplicaReport(replicaList)[0]?.replicas)
})

describe('log.dirs', () => {
  test.for([
    ['log.dir', 'log.dir ROOT/k1/data'],
    ['log.dirs before log.dir', 'log.dirs: ROOT/k1/data/\r\nlog.dir=/other\r\n'],
    ['the last of two lines', 'log.dirs=/other\n  log.dirs = ROOT/k1/d\\u0061ta ,\n#log.dirs=/other'],
    ['a link', 'log.dirs=ROOT/k1/link'],
  ] as const)('are found by %s, beside a sample', async ([, settings]) => {
    const { at, write, list } = await startHosts()
    symlinkSync('data', at('k1/link'))
    write('k1/etc/server.properties', settings)
    write('k1/opt/config/server.properties', 'broker.id=0\nlog.dirs=ROOT/k1/tmp/kafka-logs\n')

    expect(await list('k1')).toMatchObject([{ brokerId: 1 }])
  })

  test('are all found, also on a disk that is not searched', async () => {
    const { write, addDisk, listFolders } = await startHosts()
    for (const path of ["k1/it's $(a) disk", 'remote']) addDisk(path)
    write('k1/etc/server.properties', "log.dirs=ROOT/k1/data,\\\r\n  ROOT/k1/it's $(a) disk, \\\n ROOT/remote\n")

    expect((await listFolders('k1')).sort()).toEqual(["ROOT/k1/it's $(a) disk", 'ROOT/k1/data', 'ROOT/remote'].sort())
  })

  test.for<readonly [string, (hosts: Hosts) => void, string]>([
    ['no data', ({ at }) => rmSync(at('k1/data'), { recursive: true }), 'k1:/DIR,/DIR'],
    ['no settings', ({ write }) => write('k1/etc/server.properties', ''), 'in use:  k1:ROOT/k1/data'],
    ['a folder that no settings name', ({ addDisk }) => addDisk('k1/old'), 'ROOT/k1/old (broker 1 of cluster'],
    [
      'a disk that is not mounted',
      ({ write }) => write('k1/etc/server.properties', 'log.dirs=ROOT/k1/data,ROOT/k1/more'),
      'names ROOT/k1/data,ROOT/k1/more',
    ],
    [
      'settings that disagree',
      ({ write, addDisk }) => {
        addDisk('k1/more')
        write('k1/etc/new.properties', 'log.dirs=ROOT/k1/data,ROOT/k1/more')
      },
      'new.properties names',
    ],
  ])('are not guessed with %s', async ([, change, message]) => {
    const hosts = await startHosts()
    change(hosts)

    expect(await hosts.refusalOf('k1,k2')).toContain(message)
  })

  test('of two brokers on one host are listed as the refusal advises', async () => {
    const { at, write, list, refusalOf } = await startHosts()
    cpSync(at('k2/data'), at('k1/second'), { recursive: true })
    write('k1/etc/second.properties', 'log.dirs=ROOT/k1/second')

    const [, advised = ''] = /in use: {2}(.*)/.exec(await refusalOf('k1')) ?? []

    expect((await list(advised)).map(({ brokerId }) => brokerId).sort()).toEqual([1, 2])
  })

  test.for(['has data', 'is not mounted'])('that are named without one that %s need an acceptance', async disk => {
    const { at, write, addDisk, list } = await startHosts()
    if (disk === 'has data') addDisk('k1/more')
    symlinkSync('data', at('k1/link'))
    write('k1/etc/server.properties', 'log.dirs=ROOT/k1/link,ROOT/k1/more')
    write('k1/etc/sample.properties', 'log.dirs=ROOT/k1/sample')
    const kafkaLogDirReports = await list('k1:ROOT/k1/data,k2:ROOT/k2/data')
    const restore = {
      live: [empty],
      options: { kafkaLogDirReports, keepsKafkaMessages: true, backupTimeMs: 0, nowMs: Date.now() },
    }
    const message = `The log.dirs on k1 also have ${at('k1/more')}, which`

    expect(() => assess(restore)).toThrow(message)
    expect(assess({ ...restore, accept: ['missing-kafka-replicas'] }).text).toContain(message)
  })

  test('that the operator names must all have data', async () => {
    const { refusalOf } = await startHosts()

    expect(await refusalOf('k1:ROOT/k1/data,ROOT/k1/typo')).toContain('no readable meta.properties in ROOT/k1/typo')
  })
})

test('one refusal names a broker that starts, one that runs, and a host with an unknown key', async () => {
  const { startBroker, refusalOf } = await startHosts()
  await startBroker(1)
  await startBroker(2, 'k2/data/.lock')

  for (const value of ['k1,k2,k3', 'k1:ROOT/k1/data,k2:ROOT/k2/data,k3'])
    expect(await refusalOf(value)).toMatch(
      /on k1 .* runs.*\n.*on k2 .* runs.*\n.*on k3 .*no key of[\s\S]*stop Kafka on k1/,
    )
})

test('a host whose key has changed is refused, with advice that works for a host outside the cluster', async () => {
  const { at, write, refusalOf } = await startHosts()
  const other = await makeKey(at(''), 'other')
  write('known', readFileSync(at('known'), 'utf8').replace(/ .*/, ` ${other.public}`))

  const refusal = await refusalOf('k1')

  expect(refusal).toMatch(/host key of k1 .* changed.*ssh-keygen -R/s)
  expect(refusal).not.toContain('node trust')
})

test('a broker of other folders may run beside those that are named', async () => {
  const { startBroker, listFolders } = await startHosts()
  await startBroker(1, 'k1/other.lock')

  expect(await listFolders('k1:ROOT/k1/data')).toEqual(['ROOT/k1/data'])
})

test('a broker whose data is on two hosts is refused', async () => {
  const { at, refusalOf } = await startHosts()
  cpSync(at('k1/data/meta.properties'), at('k2/data/meta.properties'))

  expect(await refusalOf('k1,k2')).toContain('The data of broker 1 is on k1 and k2.')
})

test('a master is reached through the login that identifies it', async () => {
  const { ctx } = fakeContext()

  for (const name of ['m1', ctx.file.masters[0]?.address ?? ''])
    expect(await withAnyHost(ctx, name, async host => host.name)).toBe('m1')
})

test('a host is followed by its folders, in one entry or in several', () => {
  expect(parseKafkaBrokers('a,b:/1, /2,10.0.0.3,b:/3')).toEqual([
    { host: 'a', logDirs: [] },
    { host: 'b', logDirs: ['/1', '/2', '/3'] },
    { host: '10.0.0.3', logDirs: [] },
  ])
})

test.for(['', 'a,', 'a,a', 'a,a:/1', 'a:9092', 'a,/1', '-oX', 'a;b', 'a:/1\n'])('%j is no list of brokers', value => {
  expect(parseKafkaBrokers(value)).toBeUndefined()
})
