// @module-tag slow
// Runs the scripts that try ports, folders and etcd, on this machine's loopback and in folders of the test.

import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readdirSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir, uptime, userInfo } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { parseKeyValues } from '../../../../src/cluster/dcos/key-values.ts'
import {
  agentElectionScript,
  masterElectionScript,
  memberElectionScript,
} from '../../../../src/cluster/discovery/nodes/election-survey.ts'
import { parseHostNetwork, toProbeArgument } from '../../../../src/cluster/host/port-probes.ts'
import { findFolderProblem, inspectFoldersScript } from '../../../../src/cluster/host/writable-folders.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { connectors, pathWithOnly, whyNoConnectors } from '../../../utils/connectors.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { fakeHost } from './fake-host.ts'

/** @param programs take the place of this machine's */
async function run(
  script: string,
  args: readonly string[],
  programs: Record<string, string> = {},
  path = process.env.PATH,
) {
  const { root, write } = fakeHost()
  for (const [name, text] of Object.entries(programs)) write(`bin/${name}`, `#!/bin/sh\n${text}\n`)
  chmodSync(root, 0o755)
  const env = { PATH: `${root}/bin:${path}` }
  return (await promisify(execFile)('/bin/sh', ['-c', script, 'sh', ...args], { env })).stdout
}

describe('a probe', () => {
  async function listen() {
    const { promise: heard, resolve } = Promise.withResolvers<string>()
    const server = createServer(socket => socket.on('data', data => socket.end(() => resolve(String(data)))))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port, greeting: 'ruok', heard, server }
  }

  test.each(connectors)(
    'with %s tells an open port from a closed one, and greets the server',
    unless(whyNoConnectors),
    async connector => {
      const [open, closed] = [await listen(), await listen()]
      await once(closed.server.close(), 'close')

      const output = await run(agentElectionScript, [open, closed].map(toProbeArgument), {}, pathWithOnly(connector))
      const network = parseHostNetwork('127.0.0.1', output)

      expect([open, closed].map(network.getOutcome)).toEqual(['open', 'refused'])
      expect([open, closed].map(({ port }) => network.openPorts.has(port))).toEqual([true, false])
      expect(await open.heard).toBe('ruok')
    },
  )

  test('that hangs is given up', async () => {
    const open = await listen()
    const output = await run(agentElectionScript, [toProbeArgument({ ...open, greeting: '' })], {
      timeout: 'shift; "$@" | head -n 1; exit 124',
    })

    expect(parseHostNetwork('127.0.0.1', output).getOutcome(open)).toBe('no answer')
  })

  test.each([
    ['ncat', 'Ncat: TIMEOUT.', 'no answer'],
    ['ncat', 'Ncat: Connection timed out.', 'no answer'],
    ['ncat', 'Ncat: No route to host.', 'no route to host'],
    ['socat', '2027/01/10 01:59:10 socat[7] E connecting to AF=2 127.0.0.1:2181: Connection timed out', 'no answer'],
    // A busy host has not even started it in time.
    ['ncat', 'Ncat: Version 7.93 ( https://nmap.org/ncat )', undefined],
  ])('with %s, which ends with "%s", has the outcome %s', async (program, lastWords, outcome) => {
    const target = { host: '127.0.0.1', port: 2181 }
    const programs = { [program]: `echo '${lastWords}' >&2` }

    const output = await run(agentElectionScript, [toProbeArgument(target)], programs, pathWithOnly('nothing'))

    expect(parseHostNetwork('127.0.0.1', output).getOutcome(target)).toBe(outcome)
  })

  test.each([
    ['no other program', {}],
    ["OpenBSD's nc under the name ncat", { ncat: 'echo "ncat: invalid option -- -" >&2; exit 1' }],
  ])('is not tried with a bash without /dev/tcp and %s', async (_, programs) => {
    const open = await listen()

    const output = await run(agentElectionScript, [toProbeArgument(open)], programs, pathWithOnly('nothing'))

    expect(parseHostNetwork('127.0.0.1', output).getOutcome(open)).toBeUndefined()
  })

  test('gives socat no options in the name of a host', unless(whyNoConnectors), async () => {
    const { port } = await listen()
    const target = { host: `127.0.0.1:${port},retry=1`, port }

    const output = await run(agentElectionScript, [toProbeArgument(target)], {}, pathWithOnly('socat'))

    expect(output).toContain('is no address')
    expect(parseHostNetwork('127.0.0.1', output).getOutcome(target)).toBeUndefined()
  })

  test('is not tried without bash', async () => {
    const open = await listen()

    const output = await run(agentElectionScript, [toProbeArgument(open)], { bash: 'exit 127' })

    expect(parseHostNetwork('127.0.0.1', output).getOutcome(open)).toBeUndefined()
  })
})

test("a member's script tells which addresses of a name it has no connection with", async () => {
  const output = await run(
    withVariables(memberElectionScript, { clientPort: 1, dataDir: '/nowhere', dataLogDir: '/nowhere' }),
    ['zk2/2888', 'zk2/3888'],
    {
      getent: 'printf "%s STREAM\\n" 192.0.2.2 192.0.2.22 fd00::2',
      ss: 'echo "0 0 [::ffff:192.0.2.1]:3888 [::ffff:192.0.2.22]:4000 "; echo 0 0 fd00::1:3888 fd00::2:4000',
      bash: 'exit 127',
    },
  )
  const { getValues } = parseKeyValues(output)

  expect([getValues('address of zk2'), getValues('unused')]).toEqual([
    ['192.0.2.2', '192.0.2.22', 'fd00::2'],
    ['192.0.2.2'],
  ])
})

describe('a data folder', () => {
  const { uid, username: user } = userInfo().uid === 0 ? { uid: 65534, username: 'nobody' } : userInfo()

  function makeFolder(): string {
    const folder = mkdtempSync(join(tmpdir(), 'dcosctl-version 2-'))
    chmodSync(folder, 0o777)
    writeFileSync(join(folder, 'currentEpoch'), '1', { mode: 0o444 })
    onTestFinished(() => {
      chmodSync(folder, 0o700)
      rmSync(folder, { recursive: true })
    })
    return folder
  }

  async function inspect(folder: string, programs?: Record<string, string>, listener = uid) {
    const library = withVariables(
      readScript(import.meta, '../../../../src/cluster/discovery/nodes/scripts/election.sh'),
      {
        inspectFoldersScript,
      },
    )
    const script = `${library}\nlistening='listening=0016:0\nlistening=0885:${listener}'\ninspectFolders "$@"`
    return findFolderProblem(parseKeyValues(await run(script, ['2181', 'data', folder], programs)), 'data')
  }

  test('is fine with an epoch file that can only be replaced, and is not written to', async () => {
    const folder = makeFolder()

    expect(await inspect(folder)).toBeUndefined()
    expect(readdirSync(folder)).toEqual(['currentEpoch'])
  })

  test.each([
    ['.', 0o555, "can't write to FOLDER as"],
    ['.', 0o000, "can't open FOLDER as"],
    ['acceptedEpoch.tmp', 0o444, "can't use FOLDER/acceptedEpoch.tmp as"],
    ['log.1', 0o000, "can't use FOLDER/log.1 as"],
  ])('in which %s has the mode %d is a problem for its user, though not for root', async (file, mode, message) => {
    const folder = makeFolder()
    if (file !== '.') writeFileSync(join(folder, file), '')
    chmodSync(join(folder, file), mode)

    expect(await inspect(folder)).toMatchObject({ message: `${message.replace('FOLDER', folder)} ${user}` })
  })

  test.each([
    [0o555, { findmnt: 'echo ro,relatime' }, /mounted read-only$/],
    [0o777, { lsattr: 'echo ----i---------e------- ./currentEpoch' }, /currentEpoch: it is immutable$/],
    [0o777, { lsattr: 'echo -----a--------e------- .' }, /it is append-only$/],
    [0o777, { stat: 'echo data free=900000 4096 0 5000' }, /^has no inodes left/],
  ])('with the mode %d and %o', async (mode, programs, message) => {
    const folder = makeFolder()
    chmodSync(folder, mode)

    expect(await inspect(folder, programs)).toMatchObject({ message: expect.stringMatching(message) })
  })

  test('needs room for another snapshot like its newest', async () => {
    const folder = makeFolder()
    for (const [time, megabytes] of [900, 100].entries()) {
      const file = join(folder, `snapshot.${time}`)
      writeFileSync(file, '')
      truncateSync(file, megabytes * 1024 * 1024)
      utimesSync(file, time, time)
    }
    const withFree = (megabytes: number) =>
      inspect(folder, { stat: `[ $1 = -f ] || exec /usr/bin/stat "$@"\necho data free=${megabytes} 1048576 0 0` })

    expect(await withFree(115)).toEqual({ message: `needs 116 MB free in ${folder}, and has less` })
    expect(await withFree(116)).toBeUndefined()
  })

  test('of a user that does not exist is unknown', async () => {
    expect(await inspect(makeFolder(), {}, 54_321)).toBe('unknown')
  })
})

describe('`check` sees a unit', () => {
  const young = `ExecMainStartTimestampMonotonic=${Math.round(uptime())}000000`
  const skipped = 'ActiveState=inactive\nConditionResult=no\nConditionTimestampMonotonic=5'
  const steady = 'NRestarts=0\nActiveState=active'

  /** @param shown what systemctl prints of each installed unit */
  async function check(shown: Record<string, string>, crashes: number | undefined, journalctl?: string) {
    const host = fakeHost(
      Object.fromEntries(Object.keys(shown).map(unit => [`etc/systemd/system/${unit}.service`, ''])),
    )
    const crash = ['Started it.', 'it.service: main process exited, code=exited, status=2']
    const journal = crashes === undefined ? [] : [...Array(crashes).fill(crash).flat(), 'Started it.']
    const entries = journal.map(text => `[${uptime().toFixed(6)}] m2 systemd[1]: ${text}`)
    host.prints('journalctl', entries.toReversed().join('\n'))
    if (journalctl) host.write('bin/journalctl', `#!/bin/sh\n${journalctl}\n`)
    host.prints('systemctl', `${Object.values(shown).join('\n\n')}\n`, Object.keys(shown).join(' '))
    const fake = fakeContext()
    fake.node('m2').electionSays = host.run(withVariables(masterElectionScript, { workDir: '/nowhere' })).split('\n')
    const checks = await runHealthChecks(fake.ctx, selectHealthChecks(undefined, false))
    return ['etcd-runs', 'services-run'].map(expected => checks.find(({ id }) => id === expected))
  }

  test.each([
    ['has crashed once', 'ActiveState=activating', 1],
    ['has never been restarted', `${young}\n${steady}`, undefined],
    ['has just started, on systemd 219', `${young}\nActiveState=active`, 0],
  ])('that %s as healthy', async (_, shown, crashes) => {
    expect(await check({ 'dcos-etcd': shown, 'dcos-adminrouter': shown }, crashes)).toMatchObject([
      { healthy: true, observed: 'it has not crashed or stopped' },
      { healthy: true, observed: 'none has crashed or stopped' },
    ])
  })

  const otherEntry = "echo '[1.000000] m2 sshd[7]: Accepted publickey'"
  test.each([
    ['has rotated since its start', `case $* in *--system*) ${otherEntry} ;; esac`, true],
    ['keeps nothing', 'exit 0', false],
    ['is too slow to search', `case $* in *--system*) ${otherEntry} ;; *) exit 124 ;; esac`, false],
    ['is too slow to read', `case $* in *--lines*) ${otherEntry} ;; *) exit 124 ;; esac`, false],
  ])('that is up after restarts, in a journal that %s', async (_, journalctl, healthy) => {
    const [etcd] = await check({ 'dcos-etcd': `NRestarts=5\n${young}\nActiveState=active` }, undefined, journalctl)

    expect([etcd?.healthy, etcd?.unknown ?? false]).toEqual([healthy, !healthy])
  })

  test.each([
    ['is not installed', {}],
    ['is not meant to run', { 'dcos-etcd': skipped, 'dcos-adminrouter': skipped }],
  ])('that %s as absent', async (_, shown) => {
    expect(await check(shown, 0)).toMatchObject([
      { healthy: true, observed: 'this cluster has no etcd' },
      { healthy: true },
    ])
  })

  test.each([
    ['keeps crashing', 'ActiveState=activating', 2, 'keeps ending (exit 2)', undefined],
    ['is up between two crashes', `NRestarts=2\n${young}\nActiveState=active`, 2, 'keeps ending (exit 2)', undefined],
    ['has failed', 'ActiveState=failed', undefined, 'is stopped', undefined],
    ['systemd is silent about', '', 2, "can't be checked (systemctl shows nothing)", true],
    ['has no journal', 'ActiveState=activating', undefined, "can't be checked (journalctl shows nothing)", true],
  ])('that %s', async (_, shown, crashes, message, unknown) => {
    const [etcd, noOthers] = await check({ 'dcos-etcd': shown }, crashes)
    const [noEtcd, others] = await check(
      { 'dcos-etcd': steady, 'dcos-net': steady, 'dcos-adminrouter': shown },
      crashes,
    )

    expect([etcd, others].map(result => [result?.healthy, result?.observed, result?.unknown])).toEqual([
      [false, `m2: dcos-etcd ${message}`, unknown],
      [false, `m2: dcos-adminrouter ${message}`, unknown],
    ])
    expect([noOthers?.healthy, noEtcd?.healthy]).toEqual([true, true])
  })
})
