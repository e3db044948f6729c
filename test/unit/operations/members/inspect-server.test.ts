// What the first checks find in the folders of a running process, with the real script in a real shell.
// @module-tag slow

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { membersCanUpgradeCheck } from '../../../../src/operations/members/gates.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { fakeEnsemble, usualProcess } from '../../cluster/ensemble/fake-ensemble.ts'
import { openFolder, writeFiles } from './shell.ts'

/** Root can write everywhere. */
const user = process.getuid?.() === 0 ? { uid: 4321, gid: 4321 } : {}

/** A sleeping process stands for the server. */
async function server(version: string, { options = [] as string[] } = {}) {
  const folder = openFolder()
  const [home, config] = [join(folder, 'zk'), join(folder, 'etc/zoo.cfg')]
  writeFiles(folder, { 'etc/zoo.cfg': '', 'zk/bin/zkServer.sh': '', 'zk/conf/zoo_sample.cfg': '' })
  const child = spawn('sleep', ['600'], { ...user, cwd: folder, stdio: 'ignore' })
  await once(child, 'spawn')
  onTestFinished(() => void child.kill())
  const { ctx, member } = fakeEnsemble(1)
  Object.assign(getEnsembleMember(ctx, 'zk1'), { config })
  const classPath = `${home}/bin/../build/classes:${home}/bin/../lib/zookeeper-${version}.jar:${home}/bin/../conf:`
  const words = ['java', ...options, '-cp', classPath, usualProcess.words[1] ?? '', config]
  Object.assign(member(1), { version, process: { ...usualProcess, cwd: folder, words } })
  member(1).files[config] = member(1).files['/etc/zoo.cfg'] ?? ''
  const fake = await ctx.hosts.host('zk1')
  const run: Host['run'] = async (script, how) => {
    if (!script.includes('echo link yes')) return fake.run(script, how)
    const args = ['-c', withVariables(script, { ...how.variables, pid: String(child.pid) }), 'sh', ...(how.args ?? [])]
    const { status, stdout, stderr } = spawnSync('/bin/sh', args, { ...user, cwd: '/', encoding: 'utf8' })
    return { exit: status ?? 1, stdout, stderr }
  }
  async function check(to: string, isFromArchive = true) {
    const side = (of: string) => ({ version: of, folder: `${home}/.dcosctl/${of}` })
    const programs = { home, isLink: false, from: side(version), to: side(to) }
    const { passed, observed } = await membersCanUpgradeCheck(
      { type: 'members-can-upgrade', to, members: [{ node: 'zk1', ...(isFromArchive && { programs }) }] },
      { ...ctx, hosts: { ...ctx.hosts, host: async () => ({ ...fake, run }) } },
      gateContextOf(),
    )
    return passed ? 'ready' : observed
  }
  return { folder, home, check }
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
