// The commands, variables and labels of apps, pods and jobs get into no archive, plan, journal or error.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { z } from 'zod'
import { fetchServiceJson, type ServiceResponse } from '../../src/clients/http/service.ts'
import type { HttpRequest } from '../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../src/cluster/context/cluster-context.ts'
import { executePlan } from '../../src/engine/engine.ts'
import { createJournal, getJournalPath } from '../../src/engine/journal-file.ts'
import { getRedactor } from '../../src/health/causes/collect-evidence.ts'
import { collectSupportFiles } from '../../src/health/support/collect.ts'
import { planAppsApply } from '../../src/operations/apps/apply.ts'
import { planMetronomeRestore } from '../../src/operations/restore/jobs/plan-metronome.ts'
import type { DcosPlan } from '../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../src/runs/actions.ts'
import { gateChecks } from '../../src/runs/gates.ts'
import { backupWith } from '../unit/operations/restore/restore-backup.ts'
import { fakeMarathon, fakeMetronome, withServices } from '../utils/fake-apps.ts'
import { fakeContext } from '../utils/fake-world.ts'
import fc from '../utils/fast-check.ts'
import { scratch } from '../utils/scratch.ts'

beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', scratch()))
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

const mark = 'Zq7x'
const punctuation = fc.constantFrom(
  ...'!*&|>@%`#"\'\\,;:()[]{} \n',
  '!!',
  '!a!',
  '{{',
  '"\\U',
  ': ',
  '\nERROR ',
  '\n\n',
)
/** Nothing but its place shows that it is a secret. */
const secret = fc
  .array(punctuation, { maxLength: 4 })
  .chain(signs => fc.constantFrom('', mark).map(start => `${start}${signs.join(mark)}${mark}`))
const planted = fc.record({ cmd: secret, variable: secret, label: secret })
type Planted = typeof planted extends fc.Arbitrary<infer Value> ? Value : never

const toApp = ({ cmd, variable, label }: Planted) => ({ id: '/web', cmd, env: { A: variable }, labels: { B: label } })
const toPod = ({ cmd, variable, label }: Planted) => ({
  id: '/pod',
  environment: { A: variable },
  labels: { B: label },
  containers: [{ name: 'c', resources: { cpus: 1, mem: 32 }, exec: { command: { shell: cmd } } }],
})
const toJob = ({ cmd, variable, label }: Planted) => ({
  id: 'dump',
  labels: { B: label },
  run: { cmd, env: { A: variable } },
})

/** As the `toString` of Marathon's and Metronome's classes prints them. */
const toRecords = ({ cmd, variable, label }: Planted): readonly string[] => [
  `JobSpec(dump,None,List(),Map(B -> ${label}),List(),JobRunSpec(0.1,128.0,0.0,0,Some(${cmd}),Map(A -> EnvVarValue(${variable}))))`,
  `AppDefinition(/web,Some(${cmd}),List(),None,Map(A -> EnvVarString(${variable})),Map(B -> ${label}))`,
  `App(/web,None,List(),1.15,1,Some(${cmd}),Map(A -> EnvVarValue(${variable})),Map(B -> ${label}))`,
  `PodDefinition(/pod,None,Map(A -> EnvVarString(${variable})),Map(B -> ${label}),List(MesosContainer(c,Some(${cmd}))))`,
  `step 1:\n  * Start(App(/web, image="nginx", cmd="${cmd}"List(), role = *)), instances=0)`,
  `step 1:\n  * Stop(Pod(id="/pod", containers=[Container(name="cSome(, cmd="${cmd}")})"], role=*))`,
  `[MesosCommandHealthCheck(300 seconds,60 seconds,20 seconds,3,15 seconds,Command(${cmd}))]`,
  `[MarathonHttpHealthCheck(0 seconds,2 seconds,1 second,1,Some(ByIndex(0)),None,Some(/h?k=${label}),HTTP,false)]`,
  `Operations on value: "O207"\n:\ntype: LAUNCH\n  variables {\n    name: "A"\n    value: ${JSON.stringify(variable)}\n  }`,
  `Validation failed: Failure(Set(containers with value "List(PodContainer(c,Some(MesosExec(ShellCommand(${cmd})))))"`,
  `Unexpected character\n at [Source: (byte[])"{"id":"/web","env":{"A":"${variable}" x}}"; line: 1, column: 36]`,
]
const toLog = (values: Planted): string =>
  toRecords(values)
    .map(record => `[2026-11-20 04:00:00,000] INFO  Got ${record}\n[info] d.m.Actor - Next record`)
    .join('\n')
const inJournal = (log: string): string => log.replaceAll(/^/gm, '2026-11-20T04:00:00+0000 m1 java[71]: ')

async function collectWith(log: string, since = new Date(0)): Promise<string> {
  const { ctx } = fakeContext({ masters: 1, agents: 0, file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const host = await ctx.hosts.host('m1')
  const { run } = host
  vi.spyOn(host, 'run').mockImplementation(async (script, options) =>
    /marathon|metronome/.test(options.args?.[1] ?? '') ? { exit: 0, stdout: log, stderr: '' } : run(script, options),
  )
  vi.spyOn(ctx.hosts, 'host').mockResolvedValue(host)
  const files = await collectSupportFiles(ctx, { since, until: new Date() }, [])
  return files.map(({ text }) => text).join('\n')
}

test('the archive has the start and the id of each record, and the records after it', async () => {
  const archive = await collectWith(inJournal((await fc.sample(planted, { numRuns: 100 })).map(toLog).join('\n')))

  expect(archive.split('\n').filter(line => line.includes(mark))).toEqual([])
  for (const start of ['Got JobSpec(dump,***', 'Got AppDefinition(/web,***', 'Stop(Pod(id="/pod",***'])
    expect(archive).toContain(start)
  expect(archive.match(/Next record/g)).toHaveLength(2 * 100 * 11)
})

test('a record in an unknown form keeps only its first line and its stack trace', async () => {
  const trace = 'java.io.IOException: closed\n\tat mesosphere.Main.run(Main.scala:1)'
  const log = `${inJournal(`[info] Launching\nvalue: "${mark}"\n${trace}`)}\n2026-11-20T04:00:01+0000 m1 systemd[1]: Stopped`

  const archive = await collectWith(log)

  expect(archive).not.toContain(mark)
  for (const kept of ['Launching', 'IOException: closed', 'Main.scala:1', 'Stopped']) expect(archive).toContain(kept)
})

test('a log whose beginning was cut off within a record has none of that record', async () => {
  const rest = `${mark}\n${inJournal(`${mark.repeat(500)}\n`.repeat(1100))}${mark}\n${inJournal('[info] Next record')}\n`

  const archive = await collectWith(rest.slice(-2 * 1024 * 1024))

  expect([archive.includes(mark), archive.includes('Next record')]).toEqual([false, true])
})

test('nor has a log whose period begins within a record', async () => {
  const log = inJournal(`${mark}\n[info] Next record`)

  const archive = await collectWith(`-- Logs begin long ago. --\n${log}`, new Date(log.split(' ')[0] ?? ''))

  expect([archive.includes(mark), archive.includes('Next record')]).toEqual([false, true])
})

test('an answer that breaks off is not quoted', async () => {
  const request = async () => ({ status: 200, headers: {}, body: Buffer.from(`{"app":{"cmd":"${mark}`) })

  const answer = fetchServiceJson({ label: 'Marathon', request }, '/v2/apps/web', z.unknown())

  await expect(answer).rejects.toThrow(/web with JSON that is cut off or damaged$/)
})

test('what `status` quotes from a log has none', async () => {
  const redact = await getRedactor(fakeContext().ctx)

  await fc.assert(fc.property(planted, values => !redact(toLog(values)).includes(mark)))
})

/** Returns the plan or the error, with all their fields. */
async function apply(name: string, text: string): Promise<string> {
  const file = join(folder(), name)
  writeFileSync(file, text)
  const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([{ id: '/web', cmd: mark, env: { A: mark } }]) })
  const result: unknown = await planAppsApply(ctx, [file], {}).catch(error => error)
  return inspect(result, { depth: null, maxStringLength: null })
}
const folder = (): string => process.env.XDG_STATE_HOME ?? scratch()

test('neither the plan nor the error has any, also if a template wrote them without quotes', async () => {
  const warn = vi.spyOn(process, 'emitWarning')
  const places = { cmd: 'cmd0', variable: 'variable0', label: 'label0' }
  const formats = fc.constantFrom<readonly [string, (value: unknown) => string]>(
    ['a.json', JSON.stringify],
    ['a.yaml', stringify],
  )
  const place = fc.constantFrom(...Object.values(places))
  await fc.assert(
    fc.property(
      fc.constantFrom<(values: Planted) => object>(toApp, toPod),
      formats,
      planted,
      place,
      async (define, [name, format], values, at) => {
        expect(await apply(name, format(define(values)))).not.toContain(mark)
        const unquoted = format(define(places)).replace(new RegExp(`"?${at}"?`), () => values.cmd.replaceAll('\n', ' '))
        expect(await apply(name, unquoted)).not.toContain(mark)
      },
    ),
    { numRuns: 100 },
  )
  expect(warn).not.toHaveBeenCalled()
})

/** Carries out the steps of a plan, and returns its journal. */
async function journalOf(plan: DcosPlan, ctx: ClusterContext): Promise<string> {
  const runFolder = join(scratch(), 'run')
  const clock = { now: () => new Date(), monotonic: () => performance.now(), sleep: async () => {} }
  const journal = await createJournal(runFolder, clock)
  const { signal } = new AbortController()
  const stages = plan.stages.filter(({ parts }) => parts.some(({ kind }) => kind === 'step'))
  const ignore = (): void => {}
  await executePlan({ ...plan, stages }, '2026-11-20T040000Z-0a0a', {
    processIdentity: { user: 'ann', host: 'desk', pid: 1 },
    ctx,
    performers: actionHandlers,
    checkers: gateChecks,
    choose: () => Promise.reject(new Error('there are no lanes')),
    journal,
    clock,
    lock: { token: 1, lossSignal: signal, assertHeld: async () => {} },
    interruption: { stop: signal, detach: signal },
    stepEnded: ignore,
    emit: ignore,
    lookingAt() {},
    rendererFailed: ignore,
  })
  await journal.close()
  return readFileSync(getJournalPath(runFolder), 'utf8')
}

test('a journal has none, also if Marathon or Metronome quotes the definition in a refusal', async () => {
  const run = async (values: Planted, kind: string, quoteIndex: number): Promise<void> => {
    const definition = kind === 'job' ? toJob(values) : kind === 'pod' ? toPod(values) : toApp(values)
    const quotes = [`'name' is undefined on object: ${JSON.stringify(definition)}`, ...toRecords(values)]
    const refusal = { message: 'Object is not valid', details: [{ path: '/', errors: [quotes[quoteIndex]] }] }
    const refusing = (service: { answer(request: HttpRequest): ServiceResponse }) => ({
      answer: (request: HttpRequest): ServiceResponse =>
        request.body === undefined
          ? service.answer(request)
          : { status: 422, headers: {}, body: Buffer.from(JSON.stringify(refusal)) },
    })
    const { store, manifest } = await backupWith({ 'metronome/jobs.json': [toJob(values)] })
    const services = { 8080: refusing(fakeMarathon()), 9000: refusing(fakeMetronome()) }
    const ctx = withServices(fakeContext({ store }).ctx, services)
    const file = join(folder(), 'a.json')
    writeFileSync(file, JSON.stringify(definition))
    const unset = { at: undefined, into: undefined, node: undefined, identity: undefined }
    const plan = await (kind === 'job'
      ? planMetronomeRestore(ctx, manifest, { ...unset, scope: { kind: 'metronome' }, how: 'merge', accepted: [] })
      : planAppsApply(ctx, [file], {}))

    const journal = await journalOf(plan, ctx)

    expect(journal).toContain('422 Object is not valid')
    expect(journal).not.toContain(mark)
  }
  for (const [index, values] of (await fc.sample(planted, { numRuns: 8 })).entries())
    await run(values, ['app', 'job', 'pod'][index % 3] ?? 'app', index)
})
