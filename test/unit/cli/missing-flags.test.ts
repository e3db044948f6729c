// @module-tag slow
// A refusal that only asks for more flags.
import { homedir } from 'node:os'
import { Flags } from '@oclif/core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { BaseCommand } from '../../../src/cli/base-command.ts'
import { askForMissingFlags, buildWholeCommand, formatWholeCommand } from '../../../src/cli/missing-flags.ts'
import { promptUser } from '../../../src/cli/prompt-user.ts'
import { buildAcceptRiskFlags, planAndRunFlags } from '../../../src/cli/run-flags.ts'
import { requireAccepted } from '../../../src/plan/require-accepted.ts'
import { repository } from '../../lab/paths.ts'

vi.mock('../../../src/cli/prompt-user.ts', { spy: true })

async function type(args: readonly string[], answers?: readonly string[]) {
  const reasons: string[] = []
  class Risky extends BaseCommand {
    static override id = 'node:risky'
    static override flags = { ...planAndRunFlags, ...buildAcceptRiskFlags(), url: Flags.string() }
    async run() {
      const { accept = [], reason = '' } = (await this.parse(Risky)).flags
      const risks = ['outage', 'task-loss'].map(name => ({ name, description: `Mind the ${name}.`, extent: 1 }))
      requireAccepted(
        risks,
        accept.map(what => ({ what, reason, by: 'ann' })),
      )
      reasons.push(reason)
    }
  }
  for (const stream of [process.stdin, process.stderr]) {
    const { isTTY } = stream
    stream.isTTY = answers !== undefined
    onTestFinished(() => void Object.assign(stream, { isTTY }))
  }
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  vi.mocked(promptUser).mockReset()
  for (const answer of answers ?? []) vi.mocked(promptUser).mockResolvedValueOnce(answer)

  await Risky.run([...args], repository)

  const result = { exit: process.exitCode ?? 0, reasons, text: stderr.mock.calls.map(([text]) => text).join('') }
  process.exitCode = undefined
  vi.restoreAllMocks()
  return result
}

test('ends with the whole command, without the secrets of a URL', async () => {
  const { exit, text } = await type(['--url', 'http://ann:secret@files.example/a'])

  expect(exit).toBe(10)
  expect(text.split('\n').at(-2)).toBe("  dcosctl node risky --url '…' --accept outage --accept task-loss --reason '…'")
})

test('keeps the reason that was given', async () => {
  const { text } = await type(['--accept', 'outage', '--reason', 'a fire'])

  expect(text).toMatch(/risky --accept outage --reason 'a fire' --accept task-loss\n$/)
})

test('refuses the placeholder', async () => {
  const result = await type(['--accept', 'outage', '--accept', 'task-loss', '--reason', '…'])

  expect(result).toMatchObject({ exit: 2, reasons: [], text: expect.stringContaining('in place of … after --reason') })
})

test('asks on a terminal, and goes on with the answers', async () => {
  expect(await type([], ['outage', 'task-loss', 'a fire'])).toEqual({
    exit: 0,
    reasons: ['a fire'],
    text: expect.stringMatching(/^Mind the outage.\nMind the task-loss.\n {2}\* if you accept that.*\n$/),
  })
})

test.each([[['outage', 'yes', 'a fire']], [['outage', 'task-loss', '']]])('accepts nothing after %j', async answers => {
  expect(await type([], answers)).toMatchObject({ exit: 10, reasons: [] })
})

test('takes ~ in an answer for the home folder', async () => {
  const ageKey = { name: 'age-identity', value: 'FILE', question: 'The file' }

  expect(await askForMissingFlags([], [ageKey], async () => '~/age.key')).toEqual([
    `--age-identity=${homedir()}/age.key`,
  ])
})

test.each(['--json', '--plan', '--confirm=lab', '--url='])('never asks with %s', async flag => {
  expect(await type([flag], ['outage', 'task-loss', 'a fire'])).toMatchObject({ exit: 10, reasons: [] })
})

test('adds the flags before --, after which they would be arguments', async () => {
  expect((await type(['--'])).text).toMatch(/--reason '…' --\n$/)
})

test('adds a switch only after a yes', async () => {
  const keep = [{ name: 'keep', question: 'keep them' }]

  expect(await askForMissingFlags([], keep, async () => 'yes')).toEqual(['--keep'])
  expect(await askForMissingFlags([], keep, async () => 'no')).toBeUndefined()
})

test.each([[['--confirm', 'solr']], [['--confirm=solr']]])('replaces %j, and continues a long line', typed => {
  const command = buildWholeCommand(['restore', ...typed, 'latest'], [{ name: 'confirm', value: 'solr@zk4' }])

  expect(formatWholeCommand(command, 30)).toBe(
    'The whole command:\n  dcosctl restore latest \\\n    --confirm solr@zk4',
  )
})
