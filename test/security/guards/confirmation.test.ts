// Between a plan and its run stand your confirmation and the lock. Each run leaves a journal, which shows what began.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Config } from '@oclif/core'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { BaseCommand } from '../../../src/cli/base-command.ts'
import { NodeUnreachableError } from '../../../src/clients/ssh/errors.ts'
import { withDifferentEnsembleWarning } from '../../../src/operations/restore/other-members.ts'
import { type PlanNote, stopNote } from '../../../src/plan/notes.ts'
import { riskNote } from '../../../src/plan/risks.ts'
import type { RequiredLockKind } from '../../../src/plan/types.ts'
import { confirmPlan } from '../../../src/runs/confirm-plan.ts'
import { type PlanRunFlags, showOrRunPlan } from '../../../src/runs/plan-and-run.ts'
import { manifestOf } from '../../unit/health/seen-cluster.ts'
import { planFor } from '../../unit/runs/killed/world.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

class SilentCommand extends BaseCommand {
  async run(): Promise<void> {}
  override printResult(): void {}
}

let stateHome = ''
beforeEach(() => {
  stateHome = scratch()
  vi.stubEnv('XDG_STATE_HOME', stateHome)
})
afterEach(() => void vi.unstubAllEnvs())

const countJournals = (): number =>
  readdirSync(stateHome, { recursive: true, encoding: 'utf8' }).filter(path => path.endsWith('journal.jsonl')).length

/** No master answers, so no lock can be taken. */
function start(flags: Partial<PlanRunFlags>, lock: RequiredLockKind = 'none', notes: readonly PlanNote[] = []) {
  const { ctx } = fakeContext({ agents: 0 })
  ctx.hosts.host = name => Promise.reject(new NodeUnreachableError(name, { what: `${name} can't be reached` }))
  const command = new SilentCommand([], new Config({ root: stateHome }))
  return showOrRunPlan(
    command,
    ctx,
    { ...planFor(ctx, { lock, onFailure: 'pause' }), notes },
    { plan: false, quiet: true, ...flags },
  )
}

test("a run starts once --confirm has the cluster's name", async () => {
  await start({ confirm: 'orchard' })

  expect(countJournals()).toBe(1)
})

test.each([
  ['without --confirm and without a terminal', undefined, 'this needs your confirmation'],
  ['if --confirm names another cluster', 'staging', '--confirm names staging, but this cluster is orchard'],
])('no run starts %s', async (_, confirm, message) => {
  await expect(start({ confirm })).rejects.toMatchObject({ code: 'REFUSED', message: expect.stringContaining(message) })

  expect(countJournals()).toBe(0)
})

test("no run starts before its plan's risks are accepted, and --confirm says what is lost and what stops", async () => {
  const notes = [riskNote({ name: 'app-outage:/db', description: '/db goes down.', extent: 1 }), stopNote('a1 stops.')]
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => stderr.mockRestore())

  await expect(start({ confirm: 'orchard' }, 'none', notes)).rejects.toThrow('/db goes down.')
  expect(await start({ plan: true }, 'none', notes)).toMatchObject({
    notes: [{ risk: { name: 'app-outage:/db' } }, {}],
  })
  expect(countJournals()).toBe(0)

  await start({ confirm: 'orchard', accept: ['app-outage:/db'], reason: 'kernel' }, 'none', notes)
  expect(countJournals()).toBe(1)
  expect(stderr.mock.calls.join()).toContain('Lost      /db goes down.\nStops     a1 stops.')
})

test('no run starts if the plan differs from the expected one, and the file supplies nothing', async () => {
  const file = join(scratch(), 'plan.json')
  await start({ plan: true, out: file })
  const saved = JSON.parse(readFileSync(file, 'utf8'))

  for (const [edit, message] of [
    [{ runbook: 'restart-nodes' }, 'it is the plan of another command'],
    [{ cluster: { name: 'staging', id: 'other' } }, 'The plan is for another cluster: staging'],
  ] as const) {
    writeFileSync(file, JSON.stringify({ ...saved, ...edit }))
    await expect(start({ confirm: 'orchard', 'expect-plan': file })).rejects.toThrow(message)
  }
  expect(countJournals()).toBe(0)

  writeFileSync(file, JSON.stringify({ ...saved, accepted: [{ what: 'outage', by: 'nobody', reason: 'edited' }] }))
  expect(await start({ plan: true, 'expect-plan': file })).toMatchObject({ accepted: [] })
  await start({ confirm: 'orchard', 'expect-plan': file })
  expect(countJournals()).toBe(1)
})

test("a restore from other members needs more than the cluster's name", async () => {
  const { ctx } = fakeContext()
  const backup = manifestOf()
  const members = [{ name: 'zk4', address: '192.0.2.4' }]
  const file = { ...ctx.file, masters: members, members } as unknown as typeof ctx.file
  const plan = withDifferentEnsembleWarning(planFor(ctx, { lock: 'changing', onFailure: 'pause' }), backup, file)

  await expect(confirmPlan(plan, 'orchard')).rejects.toThrow('The backup is from other members')
  await expect(confirmPlan(plan, 'orchard@zk4')).resolves.toBeUndefined()
})

test('--plan starts no run and writes nothing, even with --confirm', async () => {
  await start({ plan: true, confirm: 'orchard' })

  expect(readdirSync(stateHome)).toEqual([])
})

test.each<RequiredLockKind>(['changing', 'changing-without-zookeeper'])(
  'no run starts without its lock "%s"',
  async lock => {
    await expect(start({ confirm: 'orchard' }, lock)).rejects.toThrow("m1 can't be reached")

    expect(countJournals()).toBe(0)
  },
)
