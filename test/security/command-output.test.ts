// The output of hooks and of the operator's commands is on the terminal, and in nothing that is sent or exported.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DcosctlError, errorMessage } from '../../src/base/errors.ts'
import type { ClusterContext } from '../../src/cluster/context/cluster-context.ts'
import type { RunEvent, RunStopReason } from '../../src/engine/events.ts'
import { createJournal } from '../../src/engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../src/engine/runs.ts'
import { summarizeLockHolder } from '../../src/health/status/lock-summary.ts'
import { collectSupportFiles } from '../../src/health/support/collect.ts'
import { createCommandError } from '../../src/operations/members/steps.ts'
import { loadRun } from '../../src/runs/find-run.ts'
import { notifyOfRun } from '../../src/runs/notify/run-notice.ts'
import { getRunError } from '../../src/runs/reports/explain-outcome.ts'
import { buildRunHtmlReport } from '../../src/runs/reports/html-report.ts'
import { askCheckHook, runHookHandler } from '../../src/runs/rollout/hooks.ts'
import { getRolloutStrategy } from '../../src/runs/rollout/strategy.ts'
import { stepContextOf } from '../utils/contexts.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { scratch } from '../utils/scratch.ts'

/** No pattern takes it for a secret. It is long, so that a line that is wrapped would keep a part of it. */
const secret = 'Hunter2Hunter2'
const output = `['curl', "-u", 'admin:${secret}']. Then; ${`and ${secret} `.repeat(9)}end`

const run = '2026-11-20T020000Z-0001'
const by = { user: 'ann', host: 'desk', pid: 1, token: 1 }
const { signal } = new AbortController()
const stepId = 'agents/a1/restart'
const stepContext = stepContextOf({ run, part: stepId, signal })

/** Returns a cluster whose hooks fail with that output, and what its webhook has received. */
async function createCluster() {
  const received: string[] = []
  const server = createServer(async (request, response) => {
    received.push(await text(request))
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')

  vi.stubEnv('XDG_STATE_HOME', scratch())
  vi.stubEnv('HOOK_OUTPUT', output)
  onTestFinished(() => void vi.unstubAllEnvs())
  const hook = 'echo "$HOOK_OUTPUT"; exit 7'
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const file = { hooks: { beforeNode: hook, afterNode: hook, check: hook }, notify: { webhook: { url } } }
  const { ctx } = fakeContext({ file: { ...file, zookeeper: { sessionTimeout: '0.2s' } } })
  const plan = await getRolloutStrategy(ctx).planRestart(ctx, { names: ['a1'], reason: 'test' })
  return { ctx, plan, received }
}

interface Failure {
  readonly events: readonly RunEvent[]
  readonly stop: RunStopReason
}

function failStep(error: unknown): Failure {
  const message = errorMessage(error)
  const events = [
    { event: 'step-started', part: stepId },
    { event: 'step-failed', part: stepId, error: message },
  ] as const
  return { events, stop: { part: stepId, why: 'step', reason: `Restart a1 failed: ${message}` } }
}

const failHook = (hook: 'beforeNode' | 'afterNode') => (ctx: ClusterContext) =>
  runHookHandler
    .perform({ type: 'run-hook', node: 'a1', hook }, ctx, stepContext)
    .then(() => expect.unreachable(), failStep)

function createFailedCommandError(ctx: ClusterContext): DcosctlError {
  const tail = [output, 'E: dpkg has failed', 'done', 'the command has ended with exit 7']
  const ended = { state: 'ended', exit: 7, tail } as Parameters<typeof createCommandError>[2]
  return createCommandError(ctx, { node: 'a1', label: 'command' }, ended, stepContext, line => line)
}

const failures: Readonly<Record<string, (ctx: ClusterContext) => Promise<Failure>>> = {
  'hooks.beforeNode': failHook('beforeNode'),
  'hooks.afterNode': failHook('afterNode'),
  async 'hooks.check'(ctx) {
    const part = 'agents/a1/still-healthy'
    const verdict = await askCheckHook(ctx, signal, { run, node: 'a1', nodesOut: [] }, {})
    return { events: [{ event: 'gate-unwell', part, verdict }], stop: { part, why: 'gate', reason: verdict.observed } }
  },
  '--command or --install-command': async ctx => failStep(createFailedCommandError(ctx)),
}

test.each(Object.entries(failures))('the output of %s stays on the control host', async (_, fail) => {
  const { ctx, plan, received } = await createCluster()
  const { events, stop } = await fail(ctx)
  const folder = getRunFolder(getRunsFolder(process.env, ctx.file.cluster.name), run)
  const journal = await createJournal(folder, { now: () => new Date('2026-11-20T02:00:00Z') })
  await journal.append([
    { event: 'run-started', run, plan, by },
    { event: 'lane-started', rolling: 'agents', node: 'a1', reason: '' },
    ...events,
    { event: 'lane-stopped', rolling: 'agents', node: 'a1', stop },
    { event: 'run-paused', stop },
  ])
  await journal.close()

  const loadedRun = await loadRun(ctx.file.cluster.name, run)
  const result = { run, outcome: { run: 'paused', stop }, state: loadedRun.state }
  const error = getRunError(result as Parameters<typeof getRunError>[0])
  await notifyOfRun(ctx.file, { run, plan, status: 'paused', error })
  const holder = { cluster: ctx.file.cluster.id, run, runbook: plan.runbook, who: by, since: '2026-11-20T02:00:00Z' }
  const status = await summarizeLockHolder(ctx, { ...holder, state: 'paused', driver: undefined, where: 'ZooKeeper' })
  const supportFiles = await collectSupportFiles(ctx, { since: new Date(0), until: new Date() }, [])
  const exported = {
    webhook: received.join(),
    status: JSON.stringify(status),
    report: await buildRunHtmlReport(loadedRun),
    support: supportFiles.map(file => file.text).join('\n'),
  }

  expect(error?.brief.what).toContain(secret)
  for (const [name, content] of Object.entries(exported)) {
    expect(content, name).toContain('exit 7')
    expect(content, name).toContain('a1')
    expect(content, name).not.toContain(secret)
  }
})

test('any other text of a webhook loses what looks like a secret, and the secrets that dcosctl knows', async () => {
  const { ctx, plan, received } = await createCluster()
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'Kn0wn&Secret')
  const what = 'http://mirror:Mirr0rPassw0rd@repo.invalid/ refuses Kn0wn&Secret'
  const error = new DcosctlError('PAUSED_STEP', { what, next: [what] })

  await notifyOfRun(ctx.file, { run, plan, status: 'paused', error })

  expect(received.join()).toContain('repo.invalid')
  expect(received.join()).not.toMatch(/Mirr0r|Kn0wn/)
})

test('a failed command names the way to its whole output', async () => {
  const { ctx } = await createCluster()

  expect(createFailedCommandError(ctx).next.join()).toContain(
    `dcosctl node exec a1 --sudo -- cat /var/lib/dcosctl/${run}/agents_2fa1_2frestart/output`,
  )
})
