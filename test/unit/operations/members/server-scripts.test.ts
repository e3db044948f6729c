// Restarting a server and editing its zoo.cfg, in a real shell with a simulated systemctl.
// @module-tag slow

import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { parseZooCfg } from '../../../../src/formats/zookeeper/zoo-cfg.ts'
import {
  buildChangeSettingsScript,
  buildEditSettingsScript,
  buildInstallCommandScript,
  buildRestartScript,
  getServerVariables,
  installSecretsFile,
  type ServerToRestart,
} from '../../../../src/operations/members/server-scripts.ts'
import fc from '../../../utils/fast-check.ts'
import { unless } from '../../../utils/needs.ts'
import { openFolder, shellWith, whyNoRoot, writeFiles } from './shell.ts'

/** Units that require the server keep running. */
const stop = 'stop zk.service --job-mode=ignore-dependencies'

const library = readScript(import.meta, '../../../../src/operations/members/scripts/server.sh')
const restartAround = (server: ServerToRestart, work: string) =>
  withVariables(`${library}\nstopServer\n${work}\nstartServer`, getServerVariables(server))

async function unit({ listens = true } = {}) {
  const folder = openFolder()
  const listener = createServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  onTestFinished(() => void listener.close())
  const server = {
    unit: 'zk.service',
    user: userInfo().username,
    config: join(folder, 'zoo.cfg'),
    clientPort: listens ? (listener.address() as AddressInfo).port : 1,
  }
  const sh = shellWith({
    systemctl: `echo "$*" >>${folder}/calls; [ "$1" != show ] || echo "MainPID=$(wc -l <${folder}/calls)"`,
    journalctl: 'echo starting; echo java.lang.NoClassDefFoundError: X; echo java.lang.NoClassDefFoundError: X',
  })
  const calls = () =>
    readFileSync(join(folder, 'calls'), 'utf8')
      .split('\n')
      .filter(call => /^(stop|start|work)/.test(call))
  return { folder, server, sh, calls }
}

test('the work is done between stop and start', async () => {
  const { folder, server, sh, calls } = await unit()

  expect(sh(restartAround(server, `echo work >>${folder}/calls`)).exit).toBe(0)
  expect(calls()).toEqual([stop, 'work', 'start zk.service'])
})

test.each(['exit 3', 'kill $$; sleep 0'])('the server is started again after `%s`', async work => {
  const { server, sh, calls } = await unit()

  expect(sh(restartAround(server, work)).exit).not.toBe(0)
  expect(calls()).toEqual([stop, 'start --no-block zk.service'])
})

test.each([
  ['', 0, []],
  ['echo 1 >"$dataDir/myid"', 1, ['disable zk.service', stop]],
])('a new server whose start runs `%s` is stopped only if that changes its id', async (start, exit, lastCalls) => {
  const { folder, server } = await unit()
  const sh = shellWith({
    systemctl: `[ "$1" = show ] || echo "$*" >>${folder}/calls; [ "$1" != start ] || { :; ${start}\n}`,
  })
  const script = withVariables(
    readScript(import.meta, '../../../../src/operations/members/membership/scripts/set-list.sh'),
    {
      ...getServerVariables(server),
      ...{ user: server.user, dataDir: folder, myid: 4, isNew: 'true', enablesUnit: 'true', onlyWrites: 'false' },
      ...{ newFile: '', newText: '', editScript: '', editDynamicScript: '' },
    },
  )

  expect(sh(script, { dataDir: folder }).exit).toBe(exit)
  const calls = readFileSync(join(folder, 'calls'), 'utf8').trim().split('\n')
  expect(calls.slice(calls.indexOf('start zk.service') + 1)).toEqual(lastCalls)
})

test('a server that ends again fails the script at once, with its error', async () => {
  const { server, sh } = await unit({ listens: false })

  expect(sh(buildRestartScript(server))).toEqual({
    exit: 1,
    said: expect.stringMatching(
      /\nstarting zk.service\njava.lang.NoClassDefFoundError: X\nzk.service has ended right after its start$/,
    ),
  })
})

test.each([
  ['zookeeper-zk-server-zk1.out', '>'],
  ['zookeeper.log', '>>'],
])('an error that a start has written to %s is shown, and one from an earlier start is not', async (name, redirect) => {
  const { folder, server } = await unit({ listens: false })
  writeFiles(folder, { 'conf/zoo.cfg': '', [`logs/${name}`]: 'java.io.IOException: earlier\n' })
  const restart = (start: string) =>
    shellWith({ systemctl: `[ "$1" != start ] || { ${start}; exit 1; }`, journalctl: ':' })(
      restartAround({ ...server, config: join(folder, 'conf/zoo.cfg') }, ''),
    ).said

  expect(restart(':')).not.toContain('earlier')
  expect(restart(`echo Error: now ${redirect}${folder}/logs/${name}`)).toContain('zk.service\nError: now\nzk.service')
})

test('a file that the start script could not open is shown as the cause', async () => {
  const { server } = await unit({ listens: false })
  const denied = 'zkServer.sh: line 1: /opt/zk/logs/zookeeper.out: Permission denied'
  const sh = shellWith({ systemctl: '[ "$1" != start ]', journalctl: `echo starting; echo '${denied}'` })

  expect(sh(buildRestartScript(server)).said).toContain(`\n${denied}\nzk.service did not start`)
})

test('the install command gets its secrets and both versions, is spared by needrestart, and its failure is that of the script', async () => {
  const { folder, server, sh, calls } = await unit()
  writeFiles(folder, { secrets: "export TOKEN='a b'\n" })
  const command = `echo "work $DCOSCTL_FROM $DCOSCTL_TO $TOKEN it's $NEEDRESTART_SUSPEND" >>${folder}/calls\nexit 7`
  const script = buildInstallCommandScript(server, { command, from: '3.8.6', to: '3.9.5' }).replaceAll(
    installSecretsFile,
    join(folder, 'secrets'),
  )

  expect(sh(script).exit).toBe(7)
  expect(calls()).toEqual([stop, "work 3.8.6 3.9.5 a b it's 1", 'start --no-block zk.service'])
  expect(existsSync(join(folder, 'secrets'))).toBe(false)
})

test("a secret may have the name of one of the script's variables", async () => {
  const { folder, server, sh, calls } = await unit()
  writeFiles(folder, { secrets: 'export command=a timeLimit=b to=c\n' })
  const command = `echo "work $command $timeLimit $to $DCOSCTL_TO" >>${folder}/calls`
  const script = buildInstallCommandScript(server, { command, to: '3.9.5' })

  expect(sh(script.replaceAll(installSecretsFile, join(folder, 'secrets'))).exit).toBe(0)
  expect(calls()).toEqual([stop, 'work a b c 3.9.5', 'start zk.service'])
})

test('an install command that hangs is ended with all that it has started, and the server is started', async () => {
  const { folder, server, sh, calls } = await unit()
  writeFiles(folder, { secrets: '' })
  const script = buildInstallCommandScript(server, { command: 'sleep 600 | cat', timeLimit: 1 })

  expect(sh(script.replaceAll(installSecretsFile, join(folder, 'secrets')))).toEqual({
    exit: 124,
    said: expect.stringContaining('the command was ended after 1 s'),
  })
  expect(calls()).toEqual([stop, 'start --no-block zk.service'])
})

describe('zoo.cfg', () => {
  const lines = ['fips-mode=false', 'admin.enableServer=false']
  function settings(text: string) {
    const folder = openFolder()
    writeFiles(folder, { 'zoo.cfg': text })
    const config = join(folder, 'zoo.cfg')
    const sh = shellWith()
    const edit = (how: 'add' | 'remove', logback = false, path = config) =>
      sh(buildEditSettingsScript(path, how, lines, logback && {}))
    return { folder, config, edit, read: () => readFileSync(config, 'utf8') }
  }

  function change(text: string, wanted: Record<string, string | null>) {
    const { config, read } = settings(text)
    const changes = Object.entries(wanted).map(([key, to]) => ({ key, from: null, to }))
    return { ...shellWith()(buildChangeSettingsScript(config, changes)), text: read() }
  }

  test('a changed key keeps its place, and comments and line ends stay', () => {
    expect(
      change('# ü\r\n a : 1\r\n#b=2\r\nb=2\\\r\n  3\r\nab=4\r\na=5\r\n', { a: "$(x) '&\\", b: null, c: '' }).text,
    ).toBe("# ü\r\na=$(x) '&\\\\\r\n#b=2\r\nab=4\r\nc=\r\n")
  })

  test('a file whose lines end in carriage returns alone is left as it is', () => {
    expect(change('a=1\rb=2\r', { a: '2' })).toMatchObject({
      text: 'a=1\rb=2\r',
      said: expect.stringContaining('carriage return'),
    })
  })

  test('in any file, the server reads the changed keys as wanted, and all others as before', async () => {
    const line = fc.tuple(
      fc.constantFrom('a=', ' a ', 'a:', 'ab=', 'b = ', 'a\\ b=', 'c=', '#a=', ' !'),
      fc.constantFrom('', '1', 'a=2'),
      fc.constantFrom('', '', '\\', '\\\\', '\\\\\\'),
      fc.constantFrom('\n', '\r\n', '\n\n', ''),
    )
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 6 }), lines => {
        const text = lines.flat().join('')
        const expected = new Map(parseZooCfg(text)).set('a', 'new')
        expected.delete('b')
        expect(parseZooCfg(change(text, { a: 'new', b: null }).text)).toEqual(expected)
      }),
      { numRuns: 60 },
    )
  })

  test.each(['a=1\n', 'a=1', 'a=1\r\n# ü\r\n', 'a=1\\\n', 'a=1\\'])(
    '%j gets each line once, and keeps its own',
    text => {
      const { edit, read } = settings(text)

      for (const _ of [1, 2]) expect(edit('add')).toEqual({ exit: 0, said: '' })

      expect(Object.fromEntries(parseZooCfg(read()))).toEqual({
        a: '1',
        'fips-mode': 'false',
        'admin.enableServer': 'false',
      })
      expect(read().match(/fips/g)).toHaveLength(1)
    },
  )

  test('is as it was once they are removed, with its mode and its link', () => {
    const text = '# fips-mode=false\na=1\n'
    const { folder, config, edit, read } = settings(text)
    chmodSync(config, 0o440)
    symlinkSync(config, join(folder, 'link.cfg'))

    for (const how of ['add', 'remove', 'remove'] as const)
      expect(edit(how, false, join(folder, 'link.cfg')).exit).toBe(0)

    expect(read()).toBe(text)
    expect(statSync(config).mode & 0o777).toBe(0o440)
    expect(lstatSync(join(folder, 'link.cfg')).isSymbolicLink()).toBe(true)
    expect(readdirSync(folder).toSorted()).toEqual(['link.cfg', 'zoo.cfg'])
  })

  test("gets a logback.xml beside it, but the operator's stays", () => {
    const { folder, edit } = settings('a=1\n')
    const logback = () => readFileSync(join(folder, 'logback.xml'), 'utf8')

    edit('add', true)
    expect(logback()).toContain('<root level="INFO">')
    writeFiles(folder, { 'logback.xml': 'mine' })
    edit('add', true)
    expect(logback()).toBe('mine')
  })

  test(
    "in another user's folder is edited by that user, so a link there leads to no file of root",
    unless(whyNoRoot),
    () => {
      const { config, read } = settings('a=1\n')
      const theirs = settings('b=2\n')
      symlinkSync(config, join(theirs.folder, 'link.cfg'))
      execFileSync('chown', ['-hR', '4321:4321', theirs.folder])

      expect(theirs.edit('add', false, join(theirs.folder, 'link.cfg')).exit).toBe(8)
      expect(read()).toBe('a=1\n')
      expect(theirs.edit('add').exit).toBe(0)
      expect(statSync(theirs.config).uid).toBe(4321)
    },
  )
})
