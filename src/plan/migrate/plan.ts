// Gives the JSON of an older plan today's fields, before it is validated.
import { z } from 'zod'
import { isObject } from '../../base/same-json.ts'
import { sanitizeServiceName } from '../values.ts'
import { addOmissionKinds } from './omissions.ts'
import { parseSuggestionText } from './suggestion.ts'
import { renameActionOrCheck, renameOldFieldsAt } from './words.ts'

type Fields = Readonly<Record<string, unknown>>

/** Anything that is not a plan is left for the schema to refuse. */
export function migratePlan(json: unknown): unknown {
  if (!isObject(json)) return json
  // `--plan --json` prints `obstacles` too.
  const {
    kind: _kind,
    obstacles: _obstacles,
    summary: _summary,
    keyNotes: _keyNotes,
    reportNotes: _reportNotes,
    ...plan
  } = json
  return { ...plan, lock: json.lock ?? inferLock(json), notes: mergeNotes(json), stages: migrateParts(json.stages) }
}

/** Up to 0.2.0, a plan had only `kind`: changing or reading. */
function inferLock({ kind, runbook, stages }: Fields): unknown {
  if (kind === undefined) return undefined
  if (kind === 'reading' && JSON.stringify(stages)?.includes('"zookeeper-files-at-rest"'))
    return 'reading-without-zookeeper'
  if (runbook === 'restore-zookeeper') return 'changing-without-zookeeper'
  return runbook === 'prune' || runbook === 'sign-backup' || runbook === 'remove-named-backup' ? 'none' : kind
}

/** Up to 0.9.0, a plan had its notes as texts, and three more lists that repeated some of them. */
const oldNotesSchema = z.object({
  runbook: z.string(),
  notes: z.array(z.string()),
  keyNotes: z.array(z.looseObject({ text: z.string() })).default([]),
  reportNotes: z.array(z.string()).default([]),
  summary: z.object({ title: z.string(), lines: z.array(z.string()) }).optional(),
})

const runbooksWithSummaryOfLosses = [
  'upgrade',
  'reconfigure',
  'restart-nodes',
  'restart-service',
  'reinstall-node',
  'drain-agents',
  'upgrade-package',
]

function mergeNotes(plan: Fields): unknown {
  const old = oldNotesSchema.safeParse(plan).data
  if (!old) return plan.notes
  const { runbook, notes, keyNotes, reportNotes, summary } = old
  const keyTexts = new Set(keyNotes.map(({ text }) => text))
  const topic = runbooksWithSummaryOfLosses.includes(runbook) ? 'loss' : 'change'
  return [
    ...(summary ? [{ topic, text: summary.title, items: summary.lines.filter(line => !keyTexts.has(line)) }] : []),
    ...keyNotes.map(note => ({ ...note, ...parseSuggestionText(note.text) })),
    ...notes.filter(text => !keyTexts.has(text)).map(parseSuggestionText),
    ...reportNotes.map(text => ({ ...parseSuggestionText(text), report: 'only' })),
  ]
}

/** To rename a check or one of its fields, add a row. */
const checkMigrations = new Map<unknown, (check: Fields, gateId: string) => Fields>([
  // Up to 0.9.0, each command had gates of its own before and after an agent's tasks ended.
  [
    'apps-no-worse',
    ({ node }, id) =>
      id.startsWith('after/')
        ? { type: 'tasks-return', node }
        : { type: 'may-go-down', node, stop: { kind: 'keeps-tasks' } },
  ],
  [
    'tasks-survive',
    ({ type: _, node, ...restart }) => ({ type: 'may-go-down', node, stop: { ...restart, kind: 'restart' } }),
  ],
  [
    'can-lose-tasks',
    ({ node, id, accepted, staysDrained, isActivated }) =>
      withoutUndefined({
        type: 'may-go-down',
        node,
        id,
        stop: { kind: 'ends-all' },
        named: z.array(z.string().transform(sanitizeServiceName)).safeParse(accepted).data,
        staysDrained,
        isActivated,
      }),
  ],
  ['may-go-down', addKindOfStop],
  ['can-drain', migrateCanDrain],
  ['as-before', migrateAsBefore],
  ['apps-spread', () => ({ type: 'apps-settled', apps: [], pods: [] })],
  ['member-can-stop', ({ ifDown, ...check }) => (ifDown === undefined ? check : { ...check, mayBeDown: true })],
])

const withoutUndefined = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))

/** Up to 0.10.0, the check had `endsAll`, `restart` or neither. Any other mixture is left for the schema to refuse. */
function addKindOfStop(check: Fields): Fields {
  if ('stop' in check) return check

  const { endsAll, restart } = check
  if (endsAll === true) return withoutUndefined({ ...check, endsAll: undefined, stop: { kind: 'ends-all' } })
  if (isObject(restart))
    return withoutUndefined({ ...check, restart: undefined, stop: { ...restart, kind: 'restart' } })
  return { ...check, stop: { kind: 'keeps-tasks' } }
}

const agentsSchema = z.array(z.object({ node: z.string() }))

/** In the turn of one agent, it also counted the tasks. The plan's preflight still asks Mesos. */
function migrateCanDrain({ countsTasks, ...check }: Fields): Fields {
  const [agent] = agentsSchema.safeParse(check.agents).data ?? []
  return countsTasks && agent
    ? { type: 'may-go-down', node: agent.node, stop: { kind: 'ends-all' }, restartsSingleApps: true }
    : check
}

function migrateAsBefore({ followsScaling, ...check }: Fields, gateId: string): Fields {
  const [agent] = z.object({ agents: agentsSchema }).safeParse(check.baseline).data?.agents ?? []
  const isOfOneTurn = followsScaling || gateId.endsWith('/apps-elsewhere')
  return isOfOneTurn && agent ? { type: 'tasks-return', node: agent.node } : check
}

function migrateAction(stored: Fields): unknown {
  const action = renameActionOrCheck(stored)
  if (action.type === 'take-backup') return addOmissionKinds(action)
  if (action.type === 'free-disk') return renameOldFieldsAt(action, ['nodes', 'items'])
  return action
}

function migrateCheck(stored: Fields, gateId: string): unknown {
  const check = renameActionOrCheck(stored)
  return checkMigrations.get(check.type)?.(check, gateId) ?? check
}

const keysWithParts = ['parts', 'lanes', 'soakGate', 'open', 'close'] as const

function migrateParts(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(migrateParts)
  if (!isObject(part)) return part

  const { check, action } = part
  if (isObject(action)) return { ...part, action: migrateAction(action) }
  if (isObject(check)) return { ...part, check: migrateCheck(check, String(part.id)) }

  const inner = keysWithParts.filter(key => key in part).map(key => [key, migrateParts(part[key])])
  return { ...part, ...Object.fromEntries(inner) }
}
