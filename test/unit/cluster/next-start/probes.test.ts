// @module-tag slow
// Runs the real script of the probes on files of this machine.
import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { HostProbes } from '../../../../src/cluster/next-start/probes.ts'
import { runLikeUnit } from '../../../../src/cluster/next-start/problem.ts'
import { scratch } from '../../../utils/scratch.ts'

/** `shell` takes the place of /bin/sh in what the script starts. */
function localHost(shell = '/bin/sh') {
  const host = {
    scripts: 0,
    async run(script: string, { args = [] }: { readonly args?: readonly string[] }) {
      host.scripts++
      const { status, stdout, stderr } = spawnSync('sh', ['-c', script.replaceAll('/bin/sh', shell), 'sh', ...args], {
        encoding: 'utf8',
      })
      return { exit: status ?? 1, stdout, stderr }
    },
  }
  return { host, probes: new HostProbes(host), folder: scratch(), user: userInfo().username }
}

function write(path: string, text: string, mode = 0o644): string {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text, { mode })
  return path
}

test('questions that are asked together share one script, and their arguments stay text', async () => {
  const { host, probes, folder } = localHost()
  const odd = write(join(folder, "$(echo x) 'y\nz"), 'line\n\n')

  const answers = await Promise.all([
    probes.ask('readFile', odd),
    Promise.resolve().then(() => probes.ask('exists', join(folder, 'none'))),
    probes.ask('isMounted', folder),
    probes.ask('isMounted', '/'),
  ])

  expect([answers, host.scripts]).toEqual([['line\n\n', undefined, undefined, ''], 1])
})

test("a program that can't be executed is told by its cause", async () => {
  const { probes, folder, user } = localHost()
  const programs = [
    write(join(folder, 'good'), '#!/bin/sh\t-e\n', 0o755),
    write(join(folder, 'closed'), '#!/bin/sh\n'),
    write(join(folder, 'empty'), '', 0o755),
    write(join(folder, 'windows'), '#!/bin/sh\r\n', 0o755),
    ...[join(folder, 'none'), 'good', 'none'],
  ]

  const faults = await Promise.all(programs.map(program => probes.ask('findProgramFault', user, program, folder)))

  expect(faults.map(fault => fault?.trim())).toEqual([
    ...['', `can't be executed by ${user}`, 'is empty', 'needs /bin/sh\r, which is missing'],
    ...['is missing', '', 'is not on its PATH'],
  ])
})

test('a path is unchanged if neither it, nor a link to it, nor the folder that lacks it is newer', async () => {
  const { probes, folder } = localHost()
  const at = (path: string) => join(folder, path)
  for (const path of ['old/file', 'edited/file', 'deleted/file', 'deleted/other', 'target/file']) write(at(path), 'x')
  mkdirSync(at('unmounted'))
  symlinkSync(at('target/file'), at('old/link'))
  const startMs = statSync(write(at('start'), '')).ctimeMs + 1
  await expect.poll(() => statSync(write(at('later'), 'x')).ctimeMs).toBeGreaterThan(startMs + 1)
  for (const path of ['edited/file', 'target/file']) write(at(path), 'y')
  rmSync(at('deleted/file'))
  symlinkSync(at('old'), at('swapped'))
  const paths = ['old/file', 'old/no/file', 'edited/file', 'deleted/file', 'old/link', 'swapped/file', 'unmounted/file']

  const answers = await Promise.all(
    paths.map(path => probes.ask('isUnchangedSince', (startMs / 1000).toFixed(3), at(path))),
  )

  expect(paths.filter((_, index) => answers[index] !== undefined)).toEqual(['old/file', 'old/no/file'])
})

test("a command runs in the unit's folder", async () => {
  const { probes, folder, user } = localHost()
  write(join(folder, 'detect'), '#!/bin/sh\necho here', 0o755)

  const result = await runLikeUnit(probes, { user, variables: new Map(), get: () => folder } as never, './detect')

  expect(result).toEqual({ hasSucceeded: true, output: 'here' })
})

test('of the checkpoints, only those of the latest agent are read', async () => {
  const { probes, folder } = localHost()
  const run = 'slaves/S1/frameworks/F1/executors/e 1/runs'
  for (const path of ['boot_id', 'slaves/S0/slave.info', 'slaves/S1/slave.info', `${run}/c1/http.marker`])
    write(join(folder, path), path)
  symlinkSync(join(folder, 'slaves/S1'), join(folder, 'slaves/latest'))
  symlinkSync('/elsewhere/c1', join(folder, run, 'latest'))

  const { files, links, folders } = await probes.unpack('packCheckpoints', folder)

  expect([...files.keys()]).toEqual(['boot_id', 'slaves/S1/slave.info', `${run}/c1/http.marker`])
  expect([[...links], folders.has(`${run}/c1`)]).toEqual([[[`${run}/latest`, '/elsewhere/c1']], true])
  expect((await probes.unpack('packCheckpoints', join(folder, 'none'))).files.size).toBe(0)
})

test('a script that is cut off answers nothing', async () => {
  const probes = new HostProbes({ run: async () => ({ exit: 137, stdout: '', stderr: 'Killed' }) })

  await expect(probes.ask('exists', '/')).rejects.toThrow('Killed')
})

test("a command runs with the unit's variables and systemd's PATH, and without the caller's HOME", async () => {
  const { probes, user } = localHost()
  const value = "$(echo x) 'y\nz"
  const unit = { user, variables: new Map([['ODD', { value }]]), get: () => '' } as never

  const result = await runLikeUnit(probes, unit, 'printenv ODD PATH HOME')

  expect(result).toEqual({
    hasSucceeded: false,
    output: `${value}\n/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
  })
})

test('where sh is bash, as on CentOS, a command does not inherit its POSIX mode', async () => {
  const bashAsSh = join(scratch(), 'sh')
  symlinkSync('/bin/bash', bashAsSh)
  const { probes, user } = localHost(bashAsSh)

  // In that mode, grep takes an option after its pattern for a file.
  const result = await runLikeUnit(
    probes,
    { user, variables: new Map(), get: () => '' } as never,
    "echo ip 10 | grep '[0-9]*' -o",
  )

  expect(result).toEqual({ hasSucceeded: true, output: '10' })
})
