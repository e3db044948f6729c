// With default settings, the webhook gets every pause that nobody has planned, once, and no other.
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import * as prompts from '../../../../src/cli/prompt-user.ts'
import type { AcquiredLock } from '../../../../src/cluster/lock/acquire.ts'
import type { RunStopReason } from '../../../../src/engine/events.ts'
import { createJournal } from '../../../../src/engine/journal-file.ts'
import { systemClock } from '../../../../src/engine/system-clock.ts'
import { stage, step } from '../../../../src/plan/builders.ts'
import { executeRunAndReleaseLock } from '../../../../src/runs/drive.ts'
import { type RunCommand, reportRun } from '../../../../src/runs/plan-and-run.ts'
import { offerRepairAndResume } from '../../../../src/runs/repair-if-agreed.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { planFor } from '../killed/world.ts'

afterEach(() => void vi.restoreAllMocks())

const run = '2026-11-20T020000Z-7f3a'
const stages = [stage('a3', 'a3', [step('hook', 'Run the hook', { type: 'run-hook', node: 'a3', hook: 'beforeNode' })])]
const command = { report: () => ({}) } as unknown as RunCommand

async function openSite(webhookSettings = {}) {
  const heard: unknown[] = []
  const server = createServer(async (request, response) => {
    heard.push(request.method === 'POST' ? await json(request) : request.url)
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const textfile = join(scratch(), 'lab.prom')
  const { ctx } = fakeContext({ file: { notify: { webhook: { url, ...webhookSettings }, ping: { url }, textfile } } })

  /** Drives a run whose engine pauses for this reason, or throws this error. */
  async function drive(
    end: Pick<RunStopReason, 'why' | 'canRepair'> | Error,
    {
      signalReason = undefined as string | undefined,
      onFailure = 'pause' as 'pause' | 'end',
      release = async () => {},
    } = {},
  ) {
    const journal = await createJournal(join(scratch(), run), systemClock)
    const plan = { ...planFor(ctx, { lock: 'changing', onFailure }), stages }
    const lock = { release } as unknown as AcquiredLock
    const { signal } = new AbortController()
    const interrupts = { stop: signal, detach: signal, reason: signalReason, off() {} }
    return executeRunAndReleaseLock(ctx, journal, undefined, lock, { quiet: true }, interrupts, async () => {
      await journal.append([{ event: 'run-started', run, plan, by: { user: 'ann', host: 'laptop', pid: 1, token: 1 } }])
      if (end instanceof Error) throw end
      const stop = { part: 'a3/hook', reason: 'it has stopped', ...end }
      await journal.append([{ event: 'run-paused', stop }])
      return { run: 'paused', stop }
    })
  }
  return { ctx, heard, textfile, drive }
}

test.each([
  ['gate', 20],
  ['step', 21],
  ['in-doubt', 22],
  ['budget', 23],
  ['lock-lost', 24],
] as const)('a pause for %s goes to the webhook alone', async (why, exit) => {
  const { ctx, heard, textfile, drive } = await openSite()

  await reportRun(command, ctx, await drive({ why }))

  expect(heard).toMatchObject([{ event: 'run-paused', run, status: 'paused', exit }])
  expect(existsSync(textfile)).toBe(false)
})

test.each(['planned', 'window', 'interrupted'] as const)("the operator's own pause (%s) is not sent", async why => {
  const { ctx, heard, drive } = await openSite()

  await reportRun(command, ctx, await drive({ why }))

  expect(heard).toEqual([])
})

test('a pause by a signal other than Ctrl-C is sent', async () => {
  const { ctx, heard, drive } = await openSite()

  await reportRun(command, ctx, await drive({ why: 'interrupted' }, { signalReason: 'dcosctl received SIGTERM' }))

  expect(heard).toMatchObject([{ event: 'run-paused', exit: 130 }])
})

test.each([
  [['success', 'run-ended'], 0],
  [['run-paused'], 1],
  [['failure', 'run-paused'], 1],
])('with on: %j, an unplanned pause is sent %i times', async (on, count) => {
  const { ctx, heard, drive } = await openSite({ on })

  await reportRun(command, ctx, await drive({ why: 'step' }))

  expect(heard).toHaveLength(count)
})

test('an error that leaves a run paused is sent, and a backup is left to its own notifications', async () => {
  const { heard, drive } = await openSite()
  const release = () => Promise.reject(new Error('no answer'))

  await expect(drive(new Error('a bug'), { onFailure: 'end' })).rejects.toThrow('a bug')
  await expect(drive(new Error('a bug'))).rejects.toThrow('a bug')
  await expect(drive({ why: 'step' }, { release })).rejects.toThrow('no answer')

  expect(heard).toMatchObject([
    { event: 'run-paused', exit: 1 },
    { event: 'run-paused', exit: 24 },
  ])
})

test('a pause is sent before the question about a repair, and not again after it', async () => {
  const { ctx, heard, drive } = await openSite()
  const result = await drive({ why: 'in-doubt', canRepair: true })
  let countAtQuestion = 0
  vi.spyOn(prompts, 'canPromptUser').mockReturnValue(true)
  vi.spyOn(prompts, 'promptUser').mockImplementation(async () => {
    countAtQuestion = heard.length
    return 'no'
  })

  await reportRun(command, ctx, await offerRepairAndResume(ctx, result, {}))

  expect([countAtQuestion, heard.length]).toEqual([1, 1])
})
