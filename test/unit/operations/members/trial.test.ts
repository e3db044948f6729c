// The pure parts of a trial start. test/e2e/ensemble/trial-start.test.ts has real ones.

import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { parseShownUnits } from '../../../../src/formats/systemd/show.ts'
import type { Znode } from '../../../../src/formats/zookeeper/tree.ts'
import { isSameEndpoint, parseListeningSockets } from '../../../../src/operations/members/listening-sockets.ts'
import { describeLeftOutTrials, judgeTrials } from '../../../../src/operations/members/trial/gates.ts'
import { measureSpace } from '../../../../src/operations/members/trial/inspect-host.ts'
import {
  describeSizeLimits,
  describeStartByUnit,
  findWhyUnitDoesNotStart,
} from '../../../../src/operations/members/trial/next-start.ts'
import { describeZnodeDifference } from '../../../../src/operations/members/trial/served-tree.ts'
import { isCausedByIsolation, quoteServerError } from '../../../../src/operations/members/trial/server-error.ts'
import { hasRetreatedToLoopback } from '../../../../src/operations/members/trial/try-start.ts'
import {
  findSettingThatPreventsTrial,
  listRestrictions,
} from '../../../../src/operations/members/trial/unit-settings.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { openFolder, writeFiles } from './shell.ts'

const sh = (script: string, ...args: string[]) =>
  execFileSync('/bin/sh', ['-c', script, 'sh', ...args], { encoding: 'utf8' })

describe('the next start of a unit', () => {
  const exec = (setting: string, line: string) =>
    `${setting}={ path=${line.split(' ')[0]} ; argv[]=${line} ; ignore_errors=no ; }`
  const factsOf = (shown: readonly string[], unitText = '', environmentFiles: Record<string, string> = {}) => ({
    unit: parseShownUnits([...shown, 'Id=zk.service', 'LoadState=loaded'].join('\n'))[0] ?? expect.unreachable(),
    ...{ unitText, systemdVersion: 252, defaultEnvironment: [['A', 'default']] as const },
    readEnvironmentFiles: (path: string) => (path in environmentFiles ? [environmentFiles[path] ?? ''] : []),
  })

  test('a failure names the limits of size that somebody has given the unit', () => {
    const name = (...shown: string[]) => describeSizeLimits(describeStartByUnit(factsOf(shown)))

    expect(name('LimitNOFILE=1024', 'LimitFSIZE=infinity', 'LimitFSIZESoft=infinity')).toBe('')
    expect(name('LimitFSIZE=1048576', 'LimitDATA=99')).toBe(' (its unit has LimitFSIZE=1048576, LimitDATA=99)')
  })

  test('has its variables, folder and umask, and values stay text', () => {
    const shown = [
      'Environment=A=unit B=unit',
      'EnvironmentFiles=/env (ignore_errors=no)',
      'WorkingDirectory=/usr',
      'UMask=23',
    ]
    const { startCommand } = describeStartByUnit(
      factsOf(
        [...shown, exec('ExecStart', '/bin/sh -c printenv A B PWD; umask')],
        "ExecStart=/bin/sh -c 'printenv A B PWD; umask'",
        {
          '/env': 'B="it\'s `id`"\n',
        },
      ),
    )

    expect(sh(startCommand.script)).toBe("unit\nit's `id`\n/usr\n0027\n")
  })

  test('has the variables that name the folders which systemd makes', () => {
    const line = '/usr/bin/printenv RUNTIME_DIRECTORY CONFIGURATION_DIRECTORY'
    const shown = ['RuntimeDirectory=zk zk/pids', 'ConfigurationDirectory=zk', exec('ExecStart', line)]

    expect(sh(describeStartByUnit(factsOf(shown)).startCommand.script)).toBe('/run/zk:/run/zk/pids\n/etc/zk\n')
  })

  test('runs its conditions and earlier commands first, as root only where systemd does', () => {
    const shown = [
      exec('ExecStartPre', '/bin/a'),
      exec('ExecStartPre', '/bin/b'),
      exec('ExecStart', '/bin/c'),
      'Type=forking',
    ]
    const { before, startCommand, kind } = describeStartByUnit(
      factsOf(shown, 'ConditionPathExists=!/usr\nExecStartPre=+/bin/b'),
    )

    expect([kind, ...[...before, startCommand].map(({ isPrivileged }) => isPrivileged)]).toEqual([
      'daemon',
      true,
      false,
      true,
      false,
    ])
    expect(sh(`(${before[0]?.script}) || :`)).toContain('ConditionPathExists=!/usr of the unit is not met')
  })

  test("runs root's tasks that it requires, names other units, and needs the folder of its output", () => {
    const required = (name: string, type: string, files = '') =>
      factsOf([`Id=${name}.service`, `Type=${type}`, exec('ExecStart', '/bin/false secret')], files)
    const { before, notTried } = describeStartByUnit(factsOf([], 'StandardOutput=append:/gone/zk.log'), [
      required('keys', 'oneshot'),
      required('first-boot', 'oneshot', 'ConditionFirstBoot=yes'),
      required('vpn', 'simple'),
    ])

    expect(before.map(({ script }) => sh(`(${script}) || echo failed`))).toEqual([
      '/bin/false of keys.service exits with 1\nfailed\n',
      'Error: StandardOutput= of the unit needs the folder /gone\nfailed\n',
    ])
    expect(notTried).toEqual(['first-boot.service', 'vpn.service'])
  })

  test('fails without a trial if systemd would not begin, and is left out if it has other files', () => {
    expect(findWhyUnitDoesNotStart(factsOf(['LoadState=masked']))).toContain('zk.service is masked')
    expect(findWhyUnitDoesNotStart(factsOf(['EnvironmentFiles=/env (ignore_errors=no)']))).toContain('needs /env')
    expect(findWhyUnitDoesNotStart(factsOf(['EnvironmentFiles=/env (ignore_errors=yes)']))).toBeUndefined()
    expect(findSettingThatPreventsTrial('[Service]\nRootDirectory=/jail')).toBe('RootDirectory')
    expect(findSettingThatPreventsTrial('[Service]\nDynamicUser=no')).toBeUndefined()
  })

  /** Returns the soft and hard limits of a command. No kernel allows as many open files as `LimitNOFILE=infinity`. */
  function launchWith(...shown: readonly string[]): string {
    const folder = openFolder()
    const limits = describeStartByUnit(factsOf(shown)).limits.join(' ')
    writeFiles(folder, {
      launch: readScript(import.meta, '../../../../src/operations/members/trial/scripts/launch.sh'),
      variables: withVariables('', { readOnly: '', writable: '', hidden: '', gid: '', limits }),
      'start.root': '/bin/cat /proc/self/limits',
    })
    return sh('ulimit -n 900; ulimit -Sn 800; sh "$1/launch" "$1/start.root"', folder).replaceAll(/ +/g, ' ')
  }

  test.each([
    ['AS', 'address space'],
    ['FSIZE', 'file size'],
    ['DATA', 'data size'],
    ['STACK', 'stack size'],
  ])('has its Limit%s=, also if another limit is refused, or only the soft one is set', (name, title) => {
    const shown = [`Limit${name}=infinity`, `Limit${name}Soft=536870912`, 'LimitNOFILE=infinity', 'LimitNOFILESoft=700']

    expect(launchWith(...shown)).toMatch(
      new RegExp(`${title} 536870912 .*open files 700 900|open files 700 900 .*${title} 536870912`, 's'),
    )
  })

  test('comes as close to a limit as it may, and takes those of systemd 219', () => {
    expect(launchWith('LimitNOFILE=infinity', 'LimitNOFILESoft=infinity')).toContain('open files 900 900')
    expect(describeStartByUnit(factsOf(['LimitNOFILE=4096', 'LimitSTACK=18446744073709551615'])).limits).toEqual([
      '--nofile=4096:4096',
    ])
  })

  const hardened = `[Unit]\nOnFailure=page.service\nConditionHost=zk1\n[Service]\nUser=zk\nRestart=always\nExecStop=/bin/stop
RuntimeDirectory=zk\nExecStartPost=/bin/register\nPrivateDevices=no\nProtectFuture=yes\nRemoveIPC=yes\nSystemCallFilter=@a\nSystemCallFilter=~b`

  test('names each setting that it lacks, also one that it has never heard of', () => {
    expect(describeStartByUnit(factsOf([], hardened)).notTried).toEqual([
      "its unit's ConditionHost=, ExecStartPost=, ProtectFuture=, RemoveIPC= and SystemCallFilter=",
    ])
  })

  test('hands systemd only restrictions, and nothing that could touch the live server', () => {
    expect(listRestrictions(hardened)).toEqual(['ProtectFuture=yes', 'SystemCallFilter=@a', 'SystemCallFilter=~b'])
  })
})

test('the copy has the three newest snapshots, and the logs that the oldest of them needs', () => {
  const folder = openFolder()
  const names = [
    'currentEpoch',
    ...['5', 'a', '14', '1e'].map(zxid => `snapshot.${zxid}`),
    ...['1', '7', 'c', '1f'].map(zxid => `log.${zxid}`),
  ]
  writeFiles(folder, Object.fromEntries(names.map(name => [`version-2/${name}`, 'x'])))

  const library = readScript(import.meta, '../../../../src/operations/members/trial/scripts/choose-data-files.sh')
  const chosen = sh(`${library}\nchooseDataFiles "$1" "$1"`, folder)

  expect(chosen.match(/[^/]+(?=\n)/g)).toEqual([
    'currentEpoch',
    'snapshot.a',
    'snapshot.14',
    'snapshot.1e',
    'log.7',
    'log.c',
    'log.1f',
  ])
})

test('the memory limit leaves room for the live server', () => {
  const gib = 1024 * 1024
  const room = (available: number, isAllTouched = false) =>
    measureSpace(`${available * gib} ${8 * gib} ${99 * gib} 9000 1000`, false, isAllTouched)

  expect(room(4)).toEqual({ memoryLimitBytes: 3.5 * 1024 * gib, shortageMessage: undefined })
  expect(room(4, true).shortageMessage).toContain('of memory available')
  expect(room(100).memoryLimitBytes).toBeLessThan(17 * 1024 * gib)
})

describe("the server's error", () => {
  const peers = [
    'WARN QuorumCnxManager - Cannot open channel to 2 at election address zk2/192.0.2.2:3888',
    'java.net.SocketException: Network is unreachable',
  ]

  test('is the root cause, and never the missing peers', () => {
    const quote = quoteServerError([
      'ERROR QuorumPeerMain - Unexpected exception, exiting abnormally',
      'java.lang.RuntimeException: Unable to run quorum server',
      '\tat org.apache.zookeeper.server.quorum.QuorumPeer.start(QuorumPeer.java:1136)',
      'Caused by: java.io.IOException: Unreasonable length = 100160',
      ...peers,
      'ERROR ServiceUtils - Exiting JVM with code 1',
    ])

    expect(quote).toBe('RuntimeException: Unable to run quorum server: IOException: Unreasonable length = 100160')
    expect(isCausedByIsolation(quote)).toBe(false)
  })

  test('has the line before an error without a message', () => {
    const log = ['Error: Password file not found: /etc/jmx', 'jdk.internal.agent.AgentConfigurationError']

    expect(quoteServerError(log)).toBe('Error: Password file not found: /etc/jmx: AgentConfigurationError')
  })

  test('names a missing class once', () => {
    const log = ['java.lang.NoClassDefFoundError: a/B', 'Caused by: java.lang.ClassNotFoundException: a.B']

    expect(quoteServerError(log)).toBe('NoClassDefFoundError: a/B')
  })

  test.each([
    ['', true],
    [': kdc.example.org: Temporary failure in name resolution', true],
    [': java.io.UncheckedIOException: java.net.SocketException: Network is unreachable', true],
    [': No password provided', false],
  ])('of a Kerberos login, %j, comes from the missing network: %s', (cause, isOfNetwork) => {
    const line = `java.io.IOException: Could not configure server: javax.security.auth.login.LoginException${cause}`

    expect(isCausedByIsolation(quoteServerError([line]))).toBe(isOfNetwork)
  })
})

test('a served znode may differ only in what a server changes by itself', () => {
  const znode = { data: Buffer.from('a'), acl: [], children: 2, ephemeralOwner: 0n, pzxid: 1n } as unknown as Znode
  const served = (fields: object) => describeZnodeDifference(znode, { ...znode, ...fields })

  expect(served({ children: 1, pzxid: 2n })).toBeUndefined()
  expect(describeZnodeDifference({ ...znode, ephemeralOwner: 7n }, undefined)).toBeUndefined()
  expect(describeZnodeDifference(znode, undefined)).toBe('is missing')
  expect(served({ children: 3 })).toBe('has a child that was deleted')
  expect(served({ data: Buffer.from('b') })).toBe('has other data')
  expect(served({ acl: [{ perms: 1, scheme: 'world', id: 'anyone' }] })).toBe('has another ACL')
})

test('two sockets clash if they have one port, and one address or all', () => {
  const [v4, mapped, other, all] = parseListeningSockets(
    ['0100007F', '0000000000000000FFFF00000100007F', '0200007F', '00000000']
      .map(hex => `listens ${hex}:1F90 1`)
      .join('\n'),
  )

  expect([mapped, other, all].map(socket => v4 && socket && isSameEndpoint(v4, socket))).toEqual([true, false, true])
})

test('a server must not go back to loopback with a port that the others reach now', () => {
  const at = (address: string) => parseListeningSockets(`own 7\nlistens ${address}:0F30 7`)
  const [outside, loopback] = [at('0000000000000000FFFF0000E7004D0A'), at('0000000000000000FFFF00000101007F')]

  expect(hasRetreatedToLoopback(3888, loopback, outside)).toBe(true)
  expect(hasRetreatedToLoopback(3888, at('00000000000000000000000001000000'), at('00000000'))).toBe(true)
  expect(hasRetreatedToLoopback(3888, [], outside)).toBe(false)
  expect(hasRetreatedToLoopback(3888, loopback, loopback)).toBe(false)
  expect(hasRetreatedToLoopback(3888, at('00000000'), outside)).toBe(false)
})

test('one failure pauses the run, and an override covers only the members that had failed', () => {
  const passed = { node: 'zk1', kind: 'passed', untried: ['its tree (too large)'] } as const
  const leftOut = { node: 'zk2', kind: 'left-out', reason: 'it has no ip' } as const

  expect(judgeTrials([passed, leftOut], false)).toMatchObject({
    passed: true,
    observed: 'tried on zk1; not tried on zk1: its tree (too large); not tried on zk2: it has no ip',
  })
  expect(judgeTrials([passed, { node: 'zk3', kind: 'failed', reason: 'ends', losesData: false }], true)).toMatchObject({
    passed: false,
    differences: ['zk3 fails its trial'],
  })
})

test.each([
  [['zk1'], true],
  [['zk2'], false],
  [['zk1', 'zk2'], false],
])('a plan that stops %j says that the logins between members are not tried: %s', async (nodes, isSaid) => {
  const { ctx, member, logIn } = fakeEnsemble()
  for (const id of [1, 2, 3]) member(id).files['/etc/zoo.cfg'] += '\nquorum.auth.enableSasl=true'
  await logIn()

  expect(JSON.stringify(await describeLeftOutTrials(ctx, nodes)).includes('restart a follower first')).toBe(isSaid)
})
