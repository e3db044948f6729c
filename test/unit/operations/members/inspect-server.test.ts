// What the first checks find in the folders of a running process, with the real script in a real shell.
// @module-tag slow
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, closeSync, mkdirSync, openSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { membersCanUpgradeCheck } from '../../../../src/operations/members/checks.ts'
import { fakeEnsemble, usualProcess } from '../../cluster/ensemble/fake-ensemble.ts'
import { openFolder, writeFiles } from './shell.ts'

/** Root can write everywhere. */
const user = process.getuid?.() === 0 ? { uid: 4321, gid: 4321 } : {}

/** A sleeping process stands for the server. Its user can't write to its installation. */
async function server(version: string, { output = 'zookeeper.out', options = [] as string[] } = {}) {
  const folder = openFolder()
  const [home, config] = [join(folder, 'zk'), join(folder, 'etc/zoo.cfg')]
  writeFiles(folder, { 'etc/zoo.cfg': '', 'zk/bin/zkServer.sh': '', 'zk/conf/zoo_sample.cfg': '' })
  const stdout = openSync(join(folder, output), 'w')
  const child = spawn('sleep', ['600'], { ...user, cwd: folder, stdio: ['ignore', stdout, 'ignore'] })
  closeSync(stdout)
  await once(child, 'spawn')
  onTestFinished(() => {
    child.kill()
    chmodSync(home, 0o755)
  })
  const { ctx, member } = fakeEnsemble(1)
  Object.assign(getEnsembleMember(ctx, 'zk1'), { config })
  const classPath = `${home}/bin/../build/classes:${home}/bin/../lib/zookeeper-${version}.jar:${home}/bin/../conf:`
  const words = ['java', ...options, '-cp', classPath, usualProcess.words[1] ?? '', config]
  Object.assign(member(1), { version, process: { ...usualProcess, cwd: folder, words } })
  member(1).files[config] = member(1).files['/etc/zoo.cfg'] ?? ''
  const fake = await ctx.hosts.host('zk1')
  const run: Host['run'] = async (script, how) => {
    if (!script.includes('/exe ')) return fake.run(script, how)
    const args = ['-c', script, 'sh', String(child.pid), ...(how.args ?? []).slice(1)]
    const { status, stdout, stderr } = spawnSync('/bin/sh', args, { ...user, cwd: '/', encoding: 'utf8' })
    return { exit: status ?? 1, stdout: `java 11.0.2"\n${stdout}`, stderr }
  }
  async function check(to: string, isFromArchive = true) {
    const side = (of: string) => ({ version: of, folder: `${home}/.dcosctl/${of}` })
    const programs = { home, isLink: false, from: side(version), to: side(to) }
    chmodSync(home, 0o555)
    const { well, saw } = await membersCanUpgradeCheck(
      { ask: 'members-can-upgrade', to, members: [{ node: 'zk1', ...(isFromArchive && { programs }) }] },
      { ...ctx, hosts: { ...ctx.hosts, host: async () => ({ ...fake, run }) } },
      new AbortController().signal,
    )
    chmodSync(home, 0o755)
    return well ? 'ready' : saw
  }
  return { folder, home, check, member: getEnsembleMember(ctx, 'zk1') }
}

describe("with zoo.cfg outside the class path, 3.8 would not find dcosctl's logback.xml", () => {
  test('so the archive waits for one in the class path', async () => {
    const { home, check } = await server('3.5.10')

    expect(await check('3.8.6')).toContain(`put one into ${home}/conf`)
    expect([await check('3.8.6', false), await check('3.6.4')]).toEqual(['ready', 'ready'])
    writeFiles(home, { 'conf/logback.xml': '' })
    expect(await check('3.8.6')).toBe('ready')
  })

  test('unless a link leads there', async () => {
    const { folder, home, check } = await server('3.5.10')
    mkdirSync(join(home, 'build'), { mode: 0o755 })
    symlinkSync(join(folder, 'etc'), join(home, 'build/classes'))

    expect(await check('3.8.6')).toBe('ready')
  })

  test('unless the command names another file', async () => {
    const { check } = await server('3.5.10', { options: ['-Dlogback.configurationFile=/etc/log.xml'] })

    expect(await check('3.8.6')).toBe('ready')
  })
})

describe('the `zkServer.sh start` of 3.5 writes into logs, and not into the working folder', () => {
  const options = ['-Dzookeeper.log.dir=.']

  test('so the archive waits until the user can write there', async () => {
    const { home, check } = await server('3.4.14', { options })
    const advice = `install -d -o 'zookeeper' '${home}/logs'`

    expect(await check('3.5.10')).toContain(advice)
    expect([await check('3.5.10', false), await check('3.4.15')]).toEqual(['ready', 'ready'])
    mkdirSync(join(home, 'logs'), { mode: 0o555 })
    expect(await check('3.5.10')).toContain(advice)
    chmodSync(join(home, 'logs'), 0o777)
    expect(await check('3.5.10')).toBe('ready')
  })

  test.each([
    ['ZOO_LOG_DIR is set', { options: ['-Dzookeeper.log.dir=/var/log/zookeeper'] }],
    ['it runs in the foreground', { options, output: 'journal' }],
  ])('unless %s', async (_, how) => {
    expect(await (await server('3.4.14', how)).check('3.5.10')).toBe('ready')
  })

  test('unless dcosctl will start it in the foreground', async () => {
    const { member, check } = await server('3.4.14', { options })
    Object.assign(member, { unit: undefined, start: 'zkServer.sh start-foreground' })

    expect(await check('3.5.10')).toBe('ready')
  })
})
