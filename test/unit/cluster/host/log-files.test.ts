// The files to which a member's server logs: where they are found, and what a diagnosis and `node logs` make of them.

import { spawn } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import type { EnsembleMember } from '../../../../src/cluster/config/schema.ts'
import { listProcessLines } from '../../../../src/cluster/host/log-file-diagnostics.ts'
import { readServerLogFiles, type ServerLogFiles } from '../../../../src/cluster/host/log-files.ts'
import { parseNodeDiagnostics } from '../../../../src/cluster/host/node-diagnostics.ts'
import { addTimesToLines } from '../../../../src/formats/java/log-lines.ts'
import { chooseLogReader } from '../../../../src/operations/nodes/server-log.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

/** ROOT in a text stands for the host's folder. */
async function hostWith(files: Record<string, string>, unitProperties = '', journalctl = ':') {
  const root = scratch()
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text.replaceAll('ROOT', root))
  }
  for (const [path, text] of Object.entries({ 'zk/conf/zoo.cfg': '', unit: unitProperties, ...files }))
    write(path, text)

  const shell = await localShell(join(root, 'programs'), { systemctl: `cat ${root}/unit`, journalctl })
  const users: unknown[] = []
  const host: Host = {
    ...shell,
    run(script, options) {
      users.push(options.runAs)
      return shell.run(script.replaceAll('/var/log/', `${root}/var/log/`), options)
    },
  }
  const server = { user: 'zookeeper', unit: 'zk.service', config: join(root, 'zk/conf/zoo.cfg') }
  const read = (maxBytes = 4096, waitSeconds = 0) => readServerLogFiles(host, server, { maxBytes, waitSeconds })
  const listPaths = async () => (await read()).files.map(({ path }) => path.slice(root.length + 1))
  return { root, host, server, users, write, read, listPaths }
}

const textsOf = ({ files }: ServerLogFiles) => files.flatMap(({ lines }) => lines.map(({ text }) => text))

describe('the log of a stopped server is found', () => {
  const out = 'site/zookeeper-zk-server-zk1.out'
  const kafkaStart = 'ExecStart={ path=ROOT/kafka/bin/zookeeper-server-start.sh ; argv[]=x -daemon }'

  test.each<[string, string, Record<string, string>, string?]>([
    ["by the unit's variables", out, {}, 'Environment=A=b ZOO_LOG_DIR=ROOT/site'],
    ["by the unit's file of variables", out, { env: 'ZOO_LOG_DIR="ROOT/site"' }, 'EnvironmentFiles=ROOT/env (x=y)'],
    [
      "by the unit's output",
      'site/all',
      { 'zk.service': 'StandardOutput=append:ROOT/site/all' },
      'FragmentPath=ROOT/zk.service',
    ],
    ['by zookeeper-env.sh', out, { 'zk/conf/zookeeper-env.sh': "export ZOO_LOG_DIR='ROOT/site'" }],
    ["by log4j's settings", 'site/a.log', { 'zk/conf/log4j.properties': 'log4j.appender.F.File = ROOT/site/a.log' }],
    [
      "by logback's settings",
      'site/a.log',
      { 'zk/conf/logback.xml': '<property name="zookeeper.log.dir" value="ROOT/site" />\n<File>$dir/a.log</File>' },
    ],
    [
      'in its installation',
      'zk/logs/zookeeper.out',
      { 'zk/conf/java.env': '# ZOO_LOG_DIR=ROOT/old', 'old/zookeeper.out': '' },
    ],
    [
      "in Kafka's",
      'kafka/logs/zookeeper.out',
      { 'kafka/logs/server.log': '', 'kafka/logs/zookeeper-gc.log': '' },
      kafkaStart,
    ],
    ["in Debian's folder", 'var/log/zookeeper/zookeeper.log', { 'zk/conf/environment': 'ZOO_LOG_DIR=/var/log/$NAME' }],
  ])('%s', async (_, path, files, unitProperties) => {
    const { listPaths } = await hostWith({ ...files, [path]: 'x\n' }, unitProperties)

    expect(await listPaths()).toEqual([path])
  })

  test("and not taken from another server's folder", async () => {
    const { listPaths } = await hostWith({ 'zk/logs/zookeeper.out': '', 'var/log/zookeeper/zookeeper.log': '' })

    expect(await listPaths()).toEqual(['zk/logs/zookeeper.out'])
  })
})

test("files are read as the server's user, within a limit, and neither they nor settings are executed", async () => {
  const { root, read, users } = await hostWith({
    'zk/conf/zookeeper-env.sh': 'ZOO_LOG_DIR=$(touch ROOT/ran)\ntouch ROOT/ran',
    'zk/logs/zookeeper.out': `${'secret'.repeat(1000)}\n$(touch ROOT/ran)\nrunning\n`,
  })
  symlinkSync(join(root, 'unit'), join(root, 'zk/logs/zookeeper.log'))

  const logFiles = await read(500)

  expect(users).toEqual([{ user: 'zookeeper' }])
  expect(logFiles).toMatchObject({ isServerRunning: false, files: [{ isCut: true }] })
  expect(textsOf(logFiles)).toEqual([`$(touch ${root}/ran)`, 'running'])
  expect(existsSync(join(root, 'ran'))).toBe(false)
})

test('of a file without dates, only the last start counts', async () => {
  const start = 'INFO Reading configuration from: zoo.cfg'
  const { read } = await hostWith({ 'zk/logs/zookeeper.log': `${start}\nERROR earlier\n${start}\nERROR now\n` })

  expect(listProcessLines(await read()).map(({ text }) => text)).toEqual([start, 'ERROR now'])
})

test('an error is awaited in a file that a start has just emptied', async () => {
  const { root, read } = await hostWith({ 'zk/logs/zookeeper.out': '' })
  spawn('sh', ['-c', `sleep 0.5; echo ERROR late >>${root}/zk/logs/zookeeper.out`])

  expect(textsOf(await read(4096, 20))).toEqual(['ERROR late'])
})

const stamp = (timeMs: number) => new Date(timeMs).toISOString().replace('T', ' ').replace('.', ',').slice(0, -1)

test.each([
  ["the host's", 3_600_000, 86_400_500],
  ["the JVM's own", -19_800_000, 0],
])('stamps are in local time, of %s zone', (_, zoneMs, idleMs) => {
  const timeMs = Date.parse('2027-01-09T12:00:00.123Z')
  const lines = [`[${stamp(timeMs + zoneMs)}] ERROR a`, 'java.io.IOException: b', '\tat c', 'Error: of the JVM']

  const timed = addTimesToLines(lines, { changedMs: timeMs + idleMs + idleMs / 1000, hostZoneMs: 3_600_000 })

  expect(timed.slice(0, 3).map(line => line.timeMs)).toEqual([timeMs, timeMs, timeMs])
  expect(timed[3]?.timeMs).toBeGreaterThanOrEqual(timeMs + idleMs)
})

test('node logs keeps to --since, and follows a file that grows or is written again', async () => {
  const path = 'zk/logs/zookeeper.out'
  const line = (text: string, secondsAgo = 0) => `${stamp(Date.now() - secondsAgo * 1000)} ${text}\n`
  const { root, host, server, write } = await hostWith({})
  write(path, line('old', 3600) + line('first'))
  utimesSync(join(root, path), new Date(), new Date())
  const reader = chooseLogReader({ ...server, name: 'zk1', runAs: 'zookeeper' } as unknown as EnsembleMember, 'zk')
  const readWords = async () => (await reader(host, '--since=-600s')).entries.map(({ text }) => text.slice(24))

  expect(await readWords()).toEqual(['first'])
  expect(await readWords()).toEqual([])
  appendFileSync(join(root, path), line('second'))
  expect(await readWords()).toEqual(['second'])
  write(path, line('again') + line('x'.repeat(200)))
  expect(await readWords()).toEqual(['again', 'x'.repeat(200)])
})

test('node logs waits for the error of a server that is started again and again', async () => {
  const message = 'zk.service: Scheduled restart job, restart counter is at 3.'
  const entry = { __REALTIME_TIMESTAMP: `${Date.now()}000`, __CURSOR: 'c1', MESSAGE: message }
  const path = 'zk/logs/zookeeper.out'
  const { root, host, server } = await hostWith({ [path]: '' }, '', `echo '${JSON.stringify(entry)}'`)
  const failLater = `(sleep 1; echo 'ERROR Invalid config' >${join(root, path)}) >/dev/null 2>&1 &`
  const failingLate: Host = {
    ...host,
    run: (script, options) => host.run(script.includes('errorPattern') ? `${failLater}\n${script}` : script, options),
  }
  const reader = chooseLogReader({ ...server, name: 'zk1', runAs: 'zookeeper' } as unknown as EnsembleMember, 'zk')

  const { entries } = await reader(failingLate, '--since=-600s')

  expect(entries.at(-1)?.text).toContain('Invalid config')
})

describe('a diagnosis', () => {
  const uptimeSeconds = 5000
  const start = (at: number) => [
    `[${at}.0] zk1 systemd[1]: Starting zk.service...`,
    `[${at}.1] zk1 zkServer.sh[7]: ZooKeeper JMX enabled by default`,
    `[${at}.1] zk1 zkServer.sh[7]: Using config: /zk/conf/zoo.cfg`,
    `[${at + 1}.1] zk1 zkServer.sh[7]: Starting zookeeper ... STARTED`,
  ]
  const failedStart = (at: number) => [
    ...start(at),
    `[${at + 5}.0] zk1 systemd[1]: zk.service: Main process exited, code=exited, status=14/n/a`,
  ]

  /** Each line is written so many seconds after the boot. Without a state, the server has no unit. */
  function diagnose(state: string, journal: readonly string[], written?: readonly (readonly [number, string])[]) {
    const output = [
      `uptime=${uptimeSeconds}`,
      `service zookeeper=2181${state === '' ? '' : ' zk'}`,
      `unit zookeeper=ActiveState=${state}`,
      ...journal.toReversed().map(entry => `journal zookeeper=${entry}`),
    ]
    const lines = written?.map(([seconds, text]) => ({ timeMs: seconds * 1000, text }))
    const files = lines
      ? [{ path: '/zk/zookeeper.out', isCut: false, isUnreadable: false, hasStamps: true, lines }]
      : []
    const logFiles = { files, nowMs: uptimeSeconds * 1000, uptimeSeconds, isServerRunning: false, cursor: '' }
    const { log, logNote } = parseNodeDiagnostics(output.join('\n'), String, logFiles).units[0] ?? {}
    return { log, logNote }
  }

  const fullDisk = 'ERROR java.io.IOException: No space left on device'
  const unresolved = 'java.net.SocketException: Unresolved address'

  test('quotes the error of the last start, and not a worse one of an earlier start', () => {
    const written = [
      [100, fullDisk],
      [4002, fullDisk],
      [4902, unresolved],
      [4903, 'ERROR Leaving listener'],
    ] as const

    expect(diagnose('failed', [...failedStart(4000), ...failedStart(4900)], written)).toEqual({ log: unresolved })
  })

  test.each([
    ['has nothing of that start', [[100, fullDisk]] as const],
    ['finds no log file of it', undefined],
  ])('never quotes the start script, but says that it %s', (note, written) => {
    expect(diagnose('failed', failedStart(4900), written)).toEqual({ logNote: expect.stringContaining(note) })
  })

  test('says that the next start has emptied the file, unless that fails too', () => {
    const journal = [...failedStart(4984), ...failedStart(4990), ...start(4996)]

    expect(diagnose('active', journal, []).logNote).toContain('Each start empties its log, /zk/zookeeper.out')
    expect(diagnose('active', journal, [[4999, 'java.net.ConnectException: refused']]).log).toBeUndefined()
    expect(diagnose('active', journal, [[4999, unresolved]])).toEqual({ log: unresolved })
  })

  test('of a server without a unit dates the end of its log, and takes only a recent error for the cause', () => {
    expect(diagnose('', [], [[4990, fullDisk]]).log).toBe(fullDisk)
    expect(diagnose('', [], [[100, fullDisk]])).toEqual({ logNote: expect.stringMatching(/ends at .* with: "ERROR/) })
    expect(
      diagnose(
        '',
        [],
        [
          [4900, fullDisk],
          [4990, 'INFO serving'],
        ],
      ),
    ).toEqual({ logNote: expect.stringContaining('without a fatal error') })
  })
})
