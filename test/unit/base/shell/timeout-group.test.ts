// timeoutGroup, on this machine's timeout(1) and on one that kills only its own child, as that of uutils does.
// @module-tag slow
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

const library = readFileSync(join(import.meta.dirname, '../../../../src/base/shell/timeout-group.sh'), 'utf8')
const simulatedUutils = { timeout: 'exec setsid /usr/bin/timeout --foreground "$@"' }

describe.each([
  ["this machine's", {}],
  ["uutils'", simulatedUutils],
])('with %s timeout', (_, programs) => {
  const run = async (script: string) =>
    (await localShell(scratch(), programs)).run(`${library}\n${script}`, {
      purpose: 'a test',
      runAs: 'login',
      timeoutMs: hangLimitMs,
      stdin: Buffer.from('input'),
    })

  test.each(['-s KILL', '-k 0.1'])('%s ends what the program has started, too', async option => {
    const program = 'trap "" TERM; (sleep 20; echo survived) & wait'

    expect(await run(`timeoutGroup ${option} 0.3 sh -c '${program}'`)).toMatchObject({ exit: 137, stdout: '' })
  })

  test('a program that ends in time keeps its input, output and exit code, and what it has started goes on', async () => {
    const mark = join(scratch(), 'mark')
    const program = `(sleep 0.3; touch ${mark}) >/dev/null & cat; echo error >&2; exit 124`

    expect(await run(`timeoutGroup -k 1 600 sh -c '${program}'`)).toEqual({
      exit: 124,
      stdout: 'input',
      stderr: 'error\n',
    })
    await expect.poll(() => existsSync(mark), { timeout: hangLimitMs }).toBe(true)
  })
})
