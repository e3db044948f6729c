// Holds answers to the manual's list of JSON fields: one that applies is there, or a promised field says why it is not.
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import { parse, stringify } from 'yaml'
import { listFieldsOfAnswer } from '../repo/manual/reference/json.ts'

type Json = Readonly<Record<string, unknown>>

const isReason = (path: string): boolean => /(trouble|Trouble|copies\[\]\.unknown)$/.test(path)

const hasEnded = ({ event }: Json): boolean => event !== 'start'
const isOfAll = (answer: Json): boolean => 'backups' in answer
const isOfOne = (answer: Json): boolean => !isOfAll(answer)
const isOfEnsemble = ({ kind }: Json): boolean => kind === 'zookeeper'
const isOfDcos = (answer: Json): boolean => !isOfEnsemble(answer)
const notAlways = (): boolean => false

/** When a field applies, judged by the object that would have it. Any other field always applies. */
const appliesIf: Readonly<Record<string, Readonly<Record<string, (holder: Json) => boolean>>>> = {
  check: { ready: notAlways, 'checks[].unknown': notAlways },
  status: { masters: isOfDcos, agents: isOfDcos, apps: isOfDcos, members: isOfEnsemble },
  'backup list': { 'restorable[].problem': ({ isGood }) => !isGood },
  'backup verify': {
    backup: isOfOne,
    well: isOfOne,
    reached: isOfOne,
    signed: isOfOne,
    findings: isOfOne,
    backups: answer => !('backup' in answer),
    unreadable: isOfAll,
    archived: isOfAll,
    left: isOfAll,
    'copies[].error': copy => !('backup' in copy || 'backups' in copy),
    error: notAlways,
  },
  'A plan': { 'notes[].topic': notAlways, 'notes[].items': notAlways, 'notes[].args': notAlways },
  "A run's result": {
    stop: ({ status }) => status === 'paused' || status === 'failed',
    checkWarnings: notAlways,
    warnings: notAlways,
    dropped: notAlways,
  },
  'An error': { 'error.state': notAlways },
  'The webhook, about a backup': {
    ...Object.fromEntries(
      ['ended', 'seconds', 'exit', 'code', 'what', 'next', 'backupWarnings', 'newestGood'].map(key => [key, hasEnded]),
    ),
    state: ({ event }) => event === 'failure',
  },
}

/** Returns the promised fields that this answer lacks without a reason. */
export function findSilentGaps(title: string, answer: Json): readonly string[] {
  const fields = listFieldsOfAnswer(title)

  /** `value` gives way to `trouble`, and any other key to KEY`Trouble` or to `unknown`. */
  function hasReason(holder: Json, prefix: string, key: string): boolean {
    const reasonKeys = key === 'value' ? ['trouble'] : [`${key}Trouble`, 'unknown']
    return reasonKeys.some(name => fields.includes(prefix + name) && typeof holder[name] === 'string' && holder[name])
  }

  function findGaps(holder: Json, prefix: string, [step, ...rest]: readonly string[]): readonly string[] {
    if (step === undefined) return []
    const key = step.replace('[]', '')
    const value = holder[key]
    if (value === undefined) {
      const applies = appliesIf[title]?.[prefix + key]?.(holder) ?? true
      return applies && !hasReason(holder, prefix, key) ? [prefix + key] : []
    }
    if (value === null) return []

    const items = (step.endsWith('[]') ? value : [value]) as readonly Json[]
    return items.flatMap(item => findGaps(item, `${prefix}${step}.`, rest))
  }

  const gaps = fields.filter(path => !isReason(path)).flatMap(path => findGaps(answer, '', path.split('.')))
  return [...new Set(gaps)]
}

export interface AskedCluster {
  dcosctl(args: readonly string[]): Promise<{ readonly exit: number; readonly stdout: string }>
  readonly configPath: string
  /** The folders of the main store and of a second one. */
  readonly stores: readonly [main: string, copy: string]
  /** Takes the messages that the webhook has got since the last call. */
  takeMessages(): readonly Json[]
}

/** What `AskedCluster` needs in the cluster file. */
export const buildAskedSettings = ([main, copy]: AskedCluster['stores'], webhookUrl: string) => ({
  store: { directory: main },
  copies: { second: { directory: copy } },
  encryption: 'none',
  retention: { keep: { last: 5 } },
  notify: { webhook: { url: webhookUrl, on: ['start', 'success', 'failure'] } },
})

/** Each command, with the answers that its JSON is. */
const titlesByCommand = {
  backup: ['backup', "A run's result"],
  check: ['check'],
  status: ['status'],
  'backup list': ['backup list'],
  'backup verify': ['backup verify'],
  'backup verify --all --level stored': ['backup verify'],
  'backup --plan': ['A plan'],
  'backup prune --plan': ['A plan'],
} as const
type Command = keyof typeof titlesByCommand

/** Runs the commands, and fails for each gap in their answers and in the webhook's messages. Returns the answers. */
async function expectWholeAnswers(cluster: AskedCluster, commands: readonly Command[]) {
  const answers: Partial<Record<Command, Json>> = {}
  for (const command of commands) {
    const { exit, stdout } = await cluster.dcosctl([...command.split(' '), '--json'])
    const answer: Json = JSON.parse(stdout)
    answers[command] = answer

    const isOnlyError = Object.keys(answer).join() === 'error'
    const holder = (answer.plan ?? answer) as Json
    for (const title of isOnlyError ? ['An error'] : titlesByCommand[command])
      expect.soft(findSilentGaps(title, holder), command).toEqual([])
    const tellsOfFailure = 'error' in answer || answer.healthy === false
    expect.soft(tellsOfFailure, `${command} has exited with ${exit}`).toBe(exit !== 0)
  }

  const messages = cluster.takeMessages()
  for (const message of messages)
    expect.soft(findSilentGaps('The webhook, about a backup', message), JSON.stringify(message)).toEqual([])
  return { answers, lastMessage: messages.at(-1) }
}

export async function whileAway<T>(folders: readonly string[], work: () => Promise<T>): Promise<T> {
  for (const folder of folders) renameSync(folder, `${folder}.away`)
  try {
    return await work()
  } finally {
    for (const folder of folders) renameSync(`${folder}.away`, folder)
  }
}

const allCommands = Object.keys(titlesByCommand) as readonly Command[]
const reason = expect.stringMatching(/\w/)

/** A backup would wait minutes for each store. */
function withoutPatience(cluster: AskedCluster): AskedCluster {
  const configPath = `${cluster.configPath}.impatient.yaml`
  const file = parse(readFileSync(cluster.configPath, 'utf8'))
  const patience = { cluster: { within: '2s', every: '1s', steady: '0s' } }
  writeFileSync(configPath, stringify({ ...file, patience }), { mode: 0o600 })
  return { ...cluster, dcosctl: args => cluster.dcosctl([...args, '--config', configPath]) }
}

/** Needs a healthy cluster with a backup. */
export async function expectAnswersWithStoresAway(cluster: AskedCluster): Promise<void> {
  const [, copy] = cluster.stores
  const withoutCopy = await whileAway([copy], () => expectWholeAnswers(cluster, ['backup list', 'backup verify']))
  expect(withoutCopy.answers).toMatchObject({
    'backup list': { copies: [{ unknown: reason }] },
    'backup verify': { error: { what: reason }, copies: [{ error: { what: reason } }] },
  })

  const { answers, lastMessage } = await whileAway(cluster.stores, () =>
    expectWholeAnswers(withoutPatience(cluster), allCommands),
  )
  expect(answers).toMatchObject({
    check: { checks: expect.arrayContaining([expect.objectContaining({ id: 'backup-shrunk', unknown: true })]) },
    status: { backup: { trouble: reason } },
    'backup list': { error: { what: reason } },
    'backup verify': { error: { what: reason } },
  })
  expect(lastMessage).toMatchObject({ event: 'failure', newestGoodTrouble: reason })
}

/** Needs a cluster with a backup, and with one master of three off. */
export async function expectAnswersWithMasterOff(cluster: AskedCluster): Promise<void> {
  const { answers } = await expectWholeAnswers(cluster, allCommands)
  const quorumCheck = expect.objectContaining({ id: 'zookeeper-quorum' })
  expect(answers).toMatchObject({
    check: { healthy: false },
    status: { checks: { value: { failed: expect.arrayContaining([quorumCheck]) } } },
  })

  const withoutStores = await whileAway(cluster.stores, () => expectWholeAnswers(cluster, ['check']))
  expect(withoutStores.answers.check?.checks).toContainEqual(
    expect.objectContaining({ id: 'backup-shrunk', unknown: true }),
  )
}

/** Returns the gauges about quorums, as `{zookeeper: {up: 1, serving: 2, …}}`. */
export function readQuorumGauges(metrics: string): Readonly<Record<string, Record<string, number>>> {
  const gauges: Record<string, Record<string, number>> = {}
  const samples = metrics.matchAll(/^dcosctl_quorum_\w+\{.*service="(\w+)"(?:,state="(\w+)")?\} (\d+)$/gm)
  for (const [, service = '', state = 'up', value] of samples)
    gauges[service] = { ...gauges[service], [state]: Number(value) }
  return gauges
}
