// Which jars go along in an upgrade and a rollback, in real folders, and that the plan says the same.
// @module-tag slow

import { existsSync, readdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { listArchiveJars } from '../../../../src/operations/members/archive.ts'
import { describeOwnJars } from '../../../../src/operations/members/own-jars.ts'
import { planProgramSwitch } from '../../../../src/operations/members/plan-upgrade.ts'
import { buildSwitchScript, buildUnpackScript } from '../../../../src/operations/members/program-scripts.ts'
import { getNoteText } from '../../../../src/plan/notes.ts'
import { archiveOf, topOf } from './archives.ts'
import { openFolder, shellWith, writeFiles } from './shell.ts'

const inspectScript = readScript(import.meta, '../../../../src/operations/members/scripts/inspect-server.sh')

const jarsOf310 = [
  'datasketches-memory-4.1.0.jar',
  'dnsjava-3.5.1.jar',
  'jakarta.servlet-api-6.0.0.jar',
  'prometheus-metrics-tracer-otel-agent-1.3.10.jar',
]

const listPrograms = (version: string, jars: readonly string[]) => [
  'bin/zkServer.sh',
  ...[`zookeeper-${version}.jar`, ...jars].map(name => `lib/${name}`),
]

describe.each(['link', 'folder'] as const)('in a %s', layout => {
  /** An installation that dcosctl has not made. Each file holds `first`. */
  function install(firstVersion: string, jars: readonly string[], otherFiles: readonly string[] = []) {
    const sh = shellWith({})
    const opt = openFolder()
    const home = join(opt, 'zookeeper')
    const files = [...listPrograms(firstVersion, jars), 'conf/zoo.cfg', ...otherFiles]
    writeFiles(
      layout === 'link' ? join(opt, topOf(firstVersion)) : home,
      Object.fromEntries(files.map(name => [name, 'first'])),
    )
    if (layout === 'link') symlinkSync(topOf(firstVersion), home)

    function inspect() {
      const variables = { pid: process.pid, dataDir: opt, jaasFile: '', home, configFolder: `${home}/conf` }
      return sh(withVariables(inspectScript, variables)).said
    }

    /** The archive has no docs, and a conf/java.env, as from 3.10 on. */
    async function upgrade(from: string, to: string, archiveJars: readonly string[]) {
      const { source, sha512, bytes } = await archiveOf(to, [], [...listPrograms(to, archiveJars), 'conf/java.env'])
      const ownJars = [...inspect().matchAll(/^own-jar (.*)$/gm)].map(([, name = '']) => name)
      const notes = describeOwnJars(ownJars, await listArchiveJars(bytes)).map(getNoteText)

      const installation = {
        home,
        realHome: realpathSync(home),
        isSymlink: layout === 'link',
        madeBy: 'script',
        ownJars,
      } as const
      const programs = planProgramSwitch({ node: 'zk1', version: from, installation }, to)
      expect(sh(buildUnpackScript(programs, [], { archivePath: source, sha512 }))).toMatchObject({ exit: 0 })
      expect(sh(buildSwitchScript(programs))).toEqual({ exit: 0, said: '' })

      const back = { ...programs, from: programs.to, to: programs.from }
      return { notes, rollBack: () => expect(sh(buildSwitchScript(back))).toEqual({ exit: 0, said: '' }) }
    }

    const listLibraries = () =>
      readdirSync(join(home, 'lib'))
        .filter(name => !/^zookeeper-\d|^\.dcosctl-jars$/.test(name))
        .toSorted()
    return { home, inspect, upgrade, listLibraries }
  }

  test('a rollback takes back no jar that the upgrade has installed, known or not', async () => {
    const { home, upgrade } = install('3.9.7', ['agent.jar'])
    const { rollBack } = await upgrade('3.9.7', '3.10.0', [...jarsOf310, 'unheard-of-1.0.jar'])
    writeFiles(home, { 'lib/later-1.0.jar': '' })

    rollBack()

    expect(readdirSync(join(home, 'lib')).toSorted()).toEqual(['agent.jar', 'later-1.0.jar', 'zookeeper-3.9.7.jar'])
  })

  test('the next upgrade leaves behind what an earlier one has installed', async () => {
    const { upgrade, listLibraries } = install('3.9.7', ['agent.jar'])
    await upgrade('3.9.7', '3.10.0', ['unheard-of-1.0.jar'])

    const { notes } = await upgrade('3.10.0', '3.11.0', [])

    expect(listLibraries()).toEqual(['agent.jar'])
    expect(notes).toEqual(['Your jars are kept: agent.jar.'])
  })

  test('the jars of a 3.10 that somebody else has installed are not the operator’s', async () => {
    const own = 'prometheus-metrics-exporter-pushgateway-1.3.10.jar'
    const { upgrade, listLibraries } = install('3.10.0', [...jarsOf310, own])

    const { notes } = await upgrade('3.10.0', '3.10.1', [])

    expect(listLibraries()).toEqual([own])
    expect(notes).toEqual([`Your jars are kept: ${own}.`])
  })

  test('before 3.10, jars with those names are the operator’s', async () => {
    const { upgrade, listLibraries } = install('3.9.6', jarsOf310)

    const { notes } = await upgrade('3.9.6', '3.9.7', [])

    expect(listLibraries()).toEqual(jarsOf310)
    expect(notes).toEqual([`Your jars are kept: ${jarsOf310.join(', ')}.`])
  })

  test('a jar of which the archive has another version stays behind, and is back after a rollback', async () => {
    const kept = ['agent-1.0-linux.jar', 'agent-1.0.jar', 'dnsjava-extras-1.0.jar']
    const replaced = ['dnsjava-2.1.9.jar', 'unheard-of.jar']
    const { upgrade, listLibraries } = install('3.9.7', [...kept, ...replaced])
    const archiveJars = ['dnsjava-3.5.1.jar', 'unheard-of-1.0.jar']

    const { notes, rollBack } = await upgrade('3.9.7', '3.10.0', archiveJars)

    expect(listLibraries()).toEqual([...kept, ...archiveJars].toSorted())
    expect(notes).toEqual([
      `Your jars are kept: ${kept.join(', ')}.`,
      `The archive has its own version of these jars, so they stay with the old programs: ${replaced.join(', ')}.`,
    ])
    rollBack()
    expect(listLibraries()).toEqual([...kept, ...replaced].toSorted())
  })

  test.each([['conf/java.env'], ['conf/zookeeper-env.sh']])('%s stays the only such file', async settingsFile => {
    const { home, upgrade } = install('3.9.7', [], [settingsFile, 'docs/index.html'])

    const { rollBack } = await upgrade('3.9.7', '3.10.0', [])

    expect(
      readdirSync(join(home, 'conf'))
        .map(name => `conf/${name}`)
        .toSorted(),
    ).toEqual([settingsFile, 'conf/zoo.cfg'].toSorted())
    expect(readFileSync(join(home, settingsFile), 'utf8')).toBe('first')
    expect(existsSync(join(home, 'docs'))).toBe(false)
    rollBack()
    expect(readFileSync(join(home, 'docs/index.html'), 'utf8')).toBe('first')
  })

  test('the inspection says if ZooKeeper’s start script is missing', () => {
    const { home, inspect } = install('3.9.7', [])
    expect(inspect()).not.toContain('start-script missing')

    rmSync(join(home, 'bin/zkServer.sh'))

    expect(inspect()).toContain('start-script missing')
  })
})
