// @module-tag heavy
// What released versions stored opens. Nothing here is ever regenerated.

import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type Command, Config } from '@oclif/core'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { listConfigLocations, loadClusterFile } from '../../src/cluster/config/load.ts'
import { decodeJournal } from '../../src/engine/journal.ts'
import { buildIntoNewFolder } from '../e2e/helpers/build-dcosctl.ts'
import { extendedUnless } from '../utils/sampling.ts'
import { hasUnsignedBackups, hostOf as hostWithProgram, json, releasedSites, releases, root } from './releases.ts'

/** The number of each release in `releases/`, as the changelog has it. */
const versions: Readonly<Record<string, string>> = {
  '1bc8f62': '0.1.0',
  f30737d7: '0.2.0',
  b3218cff: '0.3.0',
  '335216ac': '0.4.0',
  '2b2694d2': '0.5.0',
  '2d6c1255': '0.6.0',
  '014e3005': '0.7.0',
  bc41e444: '0.8.0',
  '4cc0bf13': '0.9.0',
  b1539d56: '0.10.0',
}

// The bundle, as it is installed, starts in a fraction of the sources' time.
let program = ''
let sources: Config
beforeAll(async () => {
  program = buildIntoNewFolder()
  sources = await Config.load(root)
})
afterAll(() => rmSync(program, { recursive: true }))
const hostOf: typeof hostWithProgram = (release, site) => hostWithProgram(release, site, program)

/**
 * Runs a command in this process, since a start for each run and store would take longer than their reading.
 */
async function ask(home: string, id: 'backup:list' | 'run:show', clusterFile: string, ...args: readonly string[]) {
  for (const name of Object.keys(process.env).filter(name => /^(DCOSCTL|XDG)_/.test(name))) vi.stubEnv(name, undefined)
  vi.stubEnv('HOME', home)
  process.exitCode = undefined
  const Loaded = (await sources.findCommand(id, { must: true }).load()) as unknown as CommandClass
  const answer = await new Loaded([...args, '--config', join(home, clusterFile), '--json'], sources).run()
  return { exit: process.exitCode ?? 0, answer: JSON.parse(JSON.stringify(answer)) }
}
type CommandClass = new (argv: readonly string[], config: Config) => Command

const foldersIn = (path: string): readonly string[] => readdirSync(path).filter(name => /^\d{4}-/.test(name))

test('this version is not released yet, or test/compat/releases has what it stored', () => {
  const { version } = json(join(root, 'package.json')) as { version: string }
  const unreleased = /^## (\S+) - unreleased$/m.exec(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'))?.[1]

  expect([unreleased, ...releases.map(release => versions[release])]).toContain(version)
})

describe.each(releasedSites)('%s, %s', (release, site) => {
  /** CI opens what every release stored, but extracts and verifies again only that of the oldest and the newest. */
  const sampled = extendedUnless([0, -1].some(index => Object.values(versions).at(index) === versions[release]))

  test('its backups open whole, in every store', async () => {
    const { home, dcosctl } = hostOf(release, site)
    for (const config of readdirSync(home).filter(name => name.endsWith('.yaml'))) {
      const { store, copies } = parse(readFileSync(join(home, config), 'utf8'))
      for (const [name, { directory }] of Object.entries<{ directory: string }>({ main: store, ...copies })) {
        const from = ['--config', config, '--store', name]
        const stored = foldersIn(join(directory, 'lab'))
        const { answer: list } = await ask(home, 'backup:list', config, '--store', name)
        expect(list.damaged).toEqual([])
        expect(list.whole.map(({ backup }: { backup: string }) => backup).toSorted()).toEqual(stored)

        const key = 'keys/THROW-AWAY-age.key'
        const identity = existsSync(join(home, key)) ? ['--age-identity', key] : []
        const { answer } = await dcosctl('backup', 'verify', '--all', '--open', '--no-record', ...from, ...identity)
        expect(stored).not.toEqual([])
        expect(answer.backups).toHaveLength(stored.length)
        for (const { backup, findings, reached } of answer.backups)
          expect({ backup, findings, reached }).toEqual({ backup, findings: [], reached: 'opened' })
      }
    }
  })

  test('its newest backup is extracted', sampled, async () => {
    const { home, dcosctl } = hostOf(release, site)
    const key = 'keys/THROW-AWAY-age.key'
    const flags = ['--accept', 'unsigned-backup', '--accept', 'plain-backup', '--reason', 'old']
    if (existsSync(join(home, key))) flags.push('--age-identity', key)

    const { exit, answer, stderr } = await dcosctl('backup', 'extract', 'latest', '--to', 'out', ...flags)

    expect(exit, stderr).toBe(0)
    for (const { path, files, skipped } of answer.objects)
      expect([existsSync(path), files > 0, skipped], path).toEqual([true, true, []])
    expect(readdirSync(join(home, 'out'))).toEqual(
      expect.arrayContaining(site === 'connect' ? ['zookeeper'] : ['nodes', 'zookeeper']),
    )
  })

  /** As its operator has it: what had no signature was signed. */
  async function signedHost() {
    const host = hostOf(release, site)
    if (hasUnsignedBackups(release)) {
      expect((await host.dcosctl('backup', 'verify', '--all', '--no-record')).exit).toBe(3)
      const signed = await host.dcosctl('backup', 'sign', '--all', '--reason', 'taken with 0.1', '--confirm', 'lab')
      expect(signed.exit).toBe(0)
    }
    return host
  }

  test('its backups are as good as they were: verify exits as it did', sampled, async () => {
    const { dcosctl } = await signedHost()
    expect((await dcosctl('backup', 'verify', '--all', '--no-record')).exit).toBe(0)
  })

  test('its cluster files are read', async () => {
    const { home } = hostOf(release, site)
    const names = readdirSync(home, { recursive: true, encoding: 'utf8' }).filter(name => name.endsWith('.yaml'))

    expect(names.length).toBeGreaterThan(site === 'host' ? 3 : 0)
    for (const name of names) {
      const { file } = await loadClusterFile(listConfigLocations(join(home, name), {}, home))
      expect(file.masters, name).not.toEqual([])
    }
  })

  test('its runs are shown as they were left', async () => {
    const { home } = hostOf(release, site)
    const runs = join(home, '.local/state/dcosctl/lab/runs')
    for (const run of foldersIn(runs)) {
      decodeJournal(readFileSync(join(runs, run, 'journal.jsonl')), run)
      expect((await ask(home, 'run:show', 'dcosctl.yaml', run)).exit).toBe(0)
    }
  })

  test('its runs are shown as they were when their process was killed', async () => {
    const { home } = hostOf(release, site)
    const killed = readdirSync(home).filter(name => name.startsWith('state-of-killed-'))

    expect(killed).not.toEqual([])
    for (const folder of killed) {
      const [run = ''] = foldersIn(join(home, folder))
      cpSync(join(home, folder), join(home, '.local/state/dcosctl/lab/runs'), { recursive: true })
      expect(await ask(home, 'run:show', 'dcosctl.yaml', run)).toMatchObject({ exit: 0, answer: { run } })
    }
  })
})
