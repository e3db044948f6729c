// Runs whole commands in a folder that is also their home.

import { execFile } from 'node:child_process'
import { expect } from 'vitest'
import { launcher } from '../../utils/launcher.ts'

export function commandsIn(getFolder: () => string, program = launcher) {
  /** `said` is all output on one line. */
  const dcosctl = (line: string, env = {}) =>
    new Promise<{ exit: unknown; stdout: string; said: string }>(resolve => {
      const cwd = getFolder()
      const all = { PATH: process.env.PATH, HOME: cwd, NO_COLOR: '1', ...env }
      execFile(program, line.split(' '), { cwd, env: all }, (error, stdout, stderr) =>
        resolve({ exit: error?.code ?? 0, stdout, said: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') }),
      )
    })
  async function expectRun(line: string, exit: number, words: string | RegExp = '', env = {}): Promise<string> {
    const result = await dcosctl(line, env)
    expect(result.exit, result.said).toBe(exit)
    expect(result.said).toMatch(words)
    return result.stdout
  }
  return { dcosctl, expectRun }
}
