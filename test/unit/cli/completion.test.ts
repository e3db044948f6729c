// Completion in a real bash and fish, asked as they ask when somebody presses Tab.
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { launcher } from '../../utils/launcher.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'

const script = execFileSync(launcher, ['completion', 'bash'], { encoding: 'utf8' })

function completed(...words: readonly string[]): readonly string[] {
  const ask = `${script}
COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _dcosctl; printf '%s\\n' "\${COMPREPLY[@]}"`
  const state = scratch()
  mkdirSync(join(state, 'dcosctl/orchard/runs/2026-11-20T020000Z-7f3a'), { recursive: true })
  const env = { ...process.env, XDG_STATE_HOME: state }
  return execFileSync('bash', ['-c', ask, 'bash', 'dcosctl', ...words], { encoding: 'utf8', env })
    .trim()
    .split('\n')
}

const cases = [
  [['up'], ['upgrade']],
  [['backup', 'sch'], ['schedule']],
  [['backup', 'schedule', 're'], ['remove']],
  [['backup', 'list', '--c'], ['--config']],
  [['check', 'all'], ['all-serving']],
  [['restore', '2026-11-20'], ['2026-11-20T020000Z-7f3a']],
] as const

test.each(cases)('dcosctl %j completes to %j', (words, expected) => {
  expect(completed(...words)).toEqual(expected)
})

test('fish completes the same', unless(notInstalled(['fish'])), () => {
  const home = scratch()
  mkdirSync(join(home, '.local/state/dcosctl/orchard/runs/2026-11-20T020000Z-7f3a'), { recursive: true })
  const questions = cases.map(([words]) => `complete -C 'dcosctl ${words.join(' ')}'`)
  const input = [`function dcosctl; '${launcher}' $argv; end`, 'dcosctl completion fish | source', ...questions].join(
    '\n',
  )

  const answer = execFileSync('fish', ['--no-config', '-c', input], {
    encoding: 'utf8',
    env: { PATH: process.env.PATH, HOME: home },
  })

  expect(answer.trim().split('\n')).toEqual(cases.flatMap(([, expected]) => expected))
})
