// What a command says without a terminal while it waits outside a run.
import { Config } from '@oclif/core'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import Backup from '../../../../commands/backup/index.ts'
import BackupPrune from '../../../../commands/backup/prune.ts'
import BackupVerify from '../../../../commands/backup/verify.ts'
import NodeLogs from '../../../../commands/node/logs.ts'
import NodeRestart from '../../../../commands/node/restart.ts'
import { hideWaitIndicator, withWaitIndicator } from '../../../../src/base/text/waiting.ts'
import type { BaseCommand } from '../../../../src/cli/base-command.ts'
import { reportLongCommandWaits } from '../../../../src/cli/progress/command-waits.ts'
import { repository } from '../../../lab/paths.ts'

const { isTTY } = process.stderr
const written: string[] = []

beforeEach(() => {
  vi.useFakeTimers({ now: Date.parse('2026-11-20T22:00:00Z') })
  process.stderr.isTTY = false
  vi.spyOn(process.stderr, 'write').mockImplementation(text => written.push(String(text)) > 0)
})
afterEach(async () => {
  await pass(3600)
  process.stderr.isTTY = isTTY
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** Returns what is printed in the next seconds. */
async function pass(seconds: number): Promise<string> {
  written.length = 0
  await vi.advanceTimersByTimeAsync(seconds * 1000)
  return written.join('')
}

const wait = (seconds: number, subject: string, node: string, purpose?: string) =>
  withWaitIndicator(subject, node, new Promise(resolve => setTimeout(resolve, seconds * 1000)), purpose)

test('after 30 s it names the nodes that have not answered, and then every 5 min', async () => {
  onTestFinished(reportLongCommandWaits())
  for (let index = 1; index <= 1000; index++) void wait(index === 1 ? 5 : 400, 'the login to', `a${index}`)

  expect(await pass(29)).toBe('')
  expect(await pass(1)).toBe(
    '22:00:30 . still at work (30 s so far): waiting for the login to a2, a3, a4 and\n           996 more\n',
  )
  expect(await pass(299)).toBe('')
  expect(await pass(1)).toContain('(5 min so far)')
})

test('another long wait gets its own line, and short ones do not', async () => {
  onTestFinished(reportLongCommandWaits())
  void wait(40, 'the login to', 'm1')
    .then(() => wait(20, 'Mesos on', 'm1'))
    .then(() => wait(60, 'a command on', 'm1', 'reading its data'))

  expect(await pass(89)).toMatch(/^22:00:30 .*the login to m1\n$/)
  expect(await pass(31)).toMatch(/^22:01:30 .*\(90 s so far\): waiting for a command on m1 \(reading its\s+data\)\n$/)
})

test('between two requests it names the last one, as one harmless line', async () => {
  onTestFinished(reportLongCommandWaits())
  void wait(1, 'Mesos on', 'm1\n\u001b[2J!')

  expect(await pass(30)).toBe('22:00:30 . still at work (30 s so far): last waited for Mesos on m1 !\n')
})

test('it is silent during a prompt or a run, whose time does not count', async () => {
  onTestFinished(reportLongCommandWaits())
  void wait(900, 'the login to', 'm1')
  const show = hideWaitIndicator()

  expect(await pass(600)).toBe('')
  show()
  expect(await pass(29)).toBe('')
  expect(await pass(1)).toContain('(30 s so far)')
})

const commands = { NodeRestart, NodeLogs, Backup, BackupPrune, BackupVerify }

test.each<[keyof typeof commands, string, boolean]>([
  ['NodeRestart', 'm1', true],
  ['NodeRestart', 'm1 --plan --json', true],
  ['NodeRestart', 'm1 --progress jsonl', false],
  ['NodeLogs', 'm1 --unit mesos --follow', false],
  ['Backup', '--plan', true],
  ['Backup', '--progress plain', true],
  ['Backup', '--way files', false],
  ['Backup', '--json', false],
  ['Backup', '--plan --quiet', false],
  ['BackupPrune', '--store main', false],
  ['BackupVerify', '--all', false],
])('%s %s says what it waits for: %s', async (name, line, isSaid) => {
  const config = new Config({ root: repository })
  vi.spyOn(config, 'runHook').mockResolvedValue({ successes: [], failures: [] })
  const command: typeof BaseCommand = commands[name]
  class Waiting extends command {
    async run() {
      await this.parse(command)
      void wait(40, 'the login to', 'm1')
      const said = await pass(30)
      await this.finally()
      return [said !== '', await pass(600)]
    }
  }

  expect(await new Waiting(line.split(' '), config).run()).toEqual([isSaid, ''])
})
