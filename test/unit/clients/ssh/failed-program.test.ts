// A script that fails names the program, and behaves as it does without that: under dash, and under bash as sh.
// @module-tag heavy
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { formatScriptFailureReason } from '../../../../src/clients/ssh/errors.ts'
import {
  extractFailedProgramFromStderr,
  instrumentScriptToNameFailedProgram,
} from '../../../../src/clients/ssh/failed-program.ts'
import type { Host, HostPool } from '../../../../src/clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../../src/clients/ssh/run-or-throw.ts'
import { parseShell } from '../../../../src/clients/ssh/shell-syntax.ts'
import fc from '../../../utils/fast-check.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { makeKey, temporaryFolder } from './keys.ts'
import { reach } from './reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from './real-sshd.ts'

const token = 'abcd1234'

const named: readonly (readonly [script: string, program: string | undefined])[] = [
  ['look() {\n  shown=$(grep -q hidden /dev/null) || return 4\n}\nlook', 'grep'],
  ['set -e; echo a; grep -q x /dev/null; echo b', 'grep'],
  ['set -e; x=$(echo a | grep b 2>&1); echo "$x"', 'grep'],
  ['set -e; trap "rm -f /nonexistent/x; echo left $?" EXIT; cmp -s /dev/null /bin/sh', 'cmp'],
  ['fail() { exit 8; }\n{ grep -q x /dev/null || fail; } 2>&1', 'grep'],
  ['if ! grep -q x /dev/null; then exit 3; fi', 'grep'],
  ['case a in b | c) ;; (a) grep -q x /dev/null ;; esac', 'grep'],
  ['for a in 1 2; do\n  A=1 timeout -k 1 5 $as /bin/grep x /dev/null || exit 2 # why\ndone', 'grep'],
  ['grep -q x /dev/null && echo found', 'grep'],
  ['exec grep -q x /dev/null', 'grep'],
  ['no-such-program \\\n  argument', 'no-such-program'],
  // Failures that the script expects are not the cause.
  ['grep -q x /dev/null || :; if grep -q x /dev/null; then :; fi; exit 1', undefined],
  ['x=$(grep x /dev/null) || x=none; grep -q x /dev/null && echo a; [ -d /nonexistent ]', undefined],
  ['echo "$(grep x /dev/null)"; grep x /dev/null | cat; exit 1', undefined],
  ['sleep 50 & kill $!; wait $! 2>/dev/null; cat /dev/null; exit 1', undefined],
  ['echo \'grep x; y\' "a ) # b" $((1 + (2))) $$ >/dev/null; cat /dev/null; exit 1', undefined],
  ['set -e; f() { false; echo on; }; cat /dev/null "$(f)" 2>/dev/null', undefined],
  ['cat <<END\ngrep x\nEND\ngrep -q x /dev/null', undefined],
  ['exec 6</dev/null; grep -q x <&6', undefined],
]

describe.each(['/bin/dash', '/bin/bash'])('%s as sh', shell => {
  const run = (script: string) => {
    const { status, stdout, stderr } = spawnSync(shell, ['-c', script], { argv0: 'sh' })
    const { rest, last } = extractFailedProgramFromStderr(stderr, token)
    return { seen: { status, stdout: String(stdout), stderr: String(rest) }, program: last?.name }
  }
  const needs = unless(notInstalled([shell]))

  test.each(named)('%j names %s', needs, (script, program) => {
    expect(run(instrumentScriptToNameFailedProgram(script, token))).toEqual({ seen: run(script).seen, program })
  })

  test('no script changes its output or its exit', needs, () => {
    const { list } = fc.letrec<{ command: string; list: string }>(tie => ({
      command: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom('expr 0', 'expr 1', 'ls /nonexistent', 'ls /nonexistent 2>&1', 'echo $?', 'false', 'exit 3'),
        fc.constantFrom('A=1 printenv A', 'printenv A', 'echo a | grep b', '! expr 0', 'exec expr 0', 'set -e'),
        fc
          .tuple(
            fc.constantFrom(
              ...['{ @; }', '( @ )', 'x=$( @ )', 'expr "$( @ )" : .', '{ f() { @; }; f; }', '{ @; } 2>&1 | cat'],
              ...['if @; then echo a; else expr 0; fi', 'for a in 1 2; do @; done', '{ { @; } & wait $!; }'],
            ),
            tie('list'),
          )
          .map(([around, inner]) => around.replace('@', () => inner)),
      ),
      list: fc
        .tuple(
          tie('command'),
          fc.array(fc.tuple(fc.constantFrom('; ', ' && ', ' || '), tie('command')), { maxLength: 2 }),
        )
        .map(parts => parts.flat(2).join('')),
    }))
    fc.assert(
      fc.property(fc.constantFrom('', 'set -e; '), list, (start, rest) => {
        expect(parseShell(start + rest)).toBeDefined()
        expect(run(instrumentScriptToNameFailedProgram(start + rest, token)).seen).toEqual(run(start + rest).seen)
      }),
      { numRuns: 150 },
    )
  })

  test('a script whose connection is gone still cleans up', needs, () => {
    const script = instrumentScriptToNameFailedProgram('grep -q x /dev/null || { echo cleaned >&3; exit 1; }', token)
    const untilClosed = 'while (echo >&2); do sleep 0.01; done'

    expect(run(`{ (${untilClosed}; ${script}) 2>&1 | :; } 3>&1`).seen.stdout).toBe('cleaned\n')
  })
})

test("dcosctl's own scripts are understood, and stay valid", async () => {
  const files = globSync('src/**/*.ts').filter(file => /^export const \w+Script = /m.test(readFileSync(file, 'utf8')))
  const modules: Record<string, unknown>[] = await Promise.all(files.map(file => import(join(process.cwd(), file))))
  const scripts = modules
    .flatMap(Object.entries)
    .filter(([name, value]) => name.endsWith('Script') && typeof value === 'string')
  const isValid = (script: string) => spawnSync('/bin/sh', ['-n'], { input: script }).status === 0

  expect(scripts.length).toBeGreaterThan(30)
  expect(scripts.filter(([, script]) => !parseShell(script)).map(([name]) => name)).toEqual([])
  expect(
    scripts.filter(([, script]) => !isValid(instrumentScriptToNameFailedProgram(script, token))).map(([name]) => name),
  ).toEqual([])
})

describe('on the real sshd', unless(whyNoSshd), () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let sshd: RealSshd
  let hosts: HostPool
  let host: Host
  const script = 'look() { shown=$(systemctl show -p "$1" 2>&1) || return 4; }\nlook "$1"'
  const options = { purpose: 'looking at a step', as: 'login', args: ['hidden'], timeoutMs: 30_000 } as const
  const message = 'looking at a step on a2 ended with exit 4 (last failed program: systemctl, exit 1)'

  beforeAll(async () => {
    folder = await temporaryFolder()
    const [hostKey, accepts] = [await makeKey(folder.path, 'host'), await makeKey(folder.path, 'user')]
    sshd = await realSshd(folder.path, 'a2', { hostKey, accepts })
    await writeFile(join(sshd.bin, 'systemctl'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
    const nodes = [{ name: 'a2', port: sshd.port, key: hostKey }]
    hosts = await reach({ folder: folder.path, nodes, user: sshd.user, identities: [accepts.file] })
    host = await hosts.host('a2')
  })

  afterAll(async () => {
    await hosts.close()
    await sshd.stop()
    await folder.remove()
  })

  test('the error names a program that failed in silence, without its arguments', async () => {
    await expect(runScriptOrThrow(host, options.purpose, script, options)).rejects.toMatchObject({
      message,
      stderr: '',
    })
  })

  test('so does that of a stream, which root runs as another user', async () => {
    const as = sshd.user === 'root' ? { user: 'root' } : 'login'
    const stream = await host.stream(script, { ...options, as, idleTimeoutMs: 30_000 })

    await expect(stream.toArray()).rejects.toMatchObject({ message })
  })

  test('a program that names itself is not named twice', async () => {
    expect(formatScriptFailureReason(await host.run('cat /nonexistent', options))).toBe(
      'cat: /nonexistent: No such file or directory',
    )
  })

  test('a script that succeeds names none', async () => {
    expect(await host.run('systemctl; echo a >&2', options)).toEqual({ exit: 0, stdout: '', stderr: 'a\n' })
  })
})
