// Runs one process of dcosctl to its end, or until the operator ends it, and returns what the operator sees.

import { PassThrough } from 'node:stream'
import { DcosctlError, OperationError } from '../../../src/base/errors.ts'
import { reportTexts } from '../../utils/plan-notes.ts'
import { type Answer, dcosctl } from './commands.ts'
import { connect } from './connect.ts'
import { checkDropped, checkEnd } from './invariants.ts'
import { findUnfinishedRun, stateOf } from './journals.ts'
import { Rollout } from './rollout.ts'
import type { Simulation } from './simulation.ts'
import { disk } from './virtual-disk.ts'
import { advanceUntil, after, dropTimersOfDcosctl } from './virtual-time.ts'

export interface Screen {
  readonly exit: number | 'killed'
  readonly text: string
  /** The points under "Try this". */
  readonly next: readonly string[]
}

export interface Interruption {
  /** So long after so many writes of this event to the journal; an empty one stands for any. */
  readonly event: string
  readonly afterWrites: number
  readonly afterSeconds: number
  readonly how: 'kill' | 'Ctrl-C' | 'Ctrl-C twice'
}

/** No command takes so long, unless it waits for ever. */
const maxSeconds = 6 * 3600

export async function type(simulation: Simulation, line: string, interruption?: Interruption): Promise<Screen> {
  const { trace } = simulation
  trace.log(`$ dcosctl ${line}`)
  trace.reached.add(line.split(' ', line.startsWith('upgrade') ? 1 : 2).join(' '))
  let screen: Screen | undefined
  let answer: Answer | undefined
  const kill = () => {
    screen ??= { exit: 'killed', text: '', next: [] }
  }
  const cancelLimit = after(maxSeconds, () => {
    trace.violate('the advice finishes the run', `dcosctl ${line} never ends`)
    kill()
  })
  let writes = 0
  let cancelInterruption = (): void => {}
  const isRollout = /^(upgrade|node (restart|maintain|reinstall)|run (resume|abandon))/.test(line)
  disk.onAppend = records => {
    if (isRollout) watchJournal(simulation, line, records)
    if (!interruption || !records.includes(interruption.event) || ++writes !== interruption.afterWrites) return
    cancelInterruption = after(interruption.afterSeconds, () => {
      trace.note('operator', interruption.how)
      if (interruption.how === 'kill' || !pressCtrlC(simulation)) kill()
      else if (interruption.how === 'Ctrl-C twice') pressCtrlC(simulation)
    })
  }
  dcosctl(connect(simulation), line).then(
    got => {
      answer = got
      screen = screenOf(got)
    },
    (error: unknown) => {
      if (!(error instanceof DcosctlError || error instanceof OperationError || error instanceof AggregateError))
        trace.violate('no internal error', error instanceof Error ? `${error.stack}` : String(error))
      screen = error instanceof DcosctlError ? screenOfError(error) : { exit: 1, text: String(error), next: [] }
    },
  )
  await advanceUntil(() => screen !== undefined)
  cancelLimit()
  cancelInterruption()
  dropTimersOfDcosctl()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'exit']) process.removeAllListeners(signal)

  const { exit, text, next } = screen as Screen
  trace.reached.add(`exit ${exit}`)
  trace.log([`exit ${exit}: ${text}`, ...next].join('\n              - '))
  if (isRollout && answer?.report)
    simulation.rollout.onReport(
      { exit, next, text: `${text} ${answer.report.error?.state}` },
      answer.report.json.status === 'finished',
    )
  if (answer?.report || exit === 'killed') await judge(simulation, answer?.report?.json)
  return screen as Screen
}

/** Returns whether dcosctl has listened. Its answer goes to the trace, and not to the simulation's own terminal. */
function pressCtrlC({ trace }: Simulation): boolean {
  const own = Object.getOwnPropertyDescriptor(process, 'stderr') as PropertyDescriptor
  const value = new PassThrough().on('data', text => trace.log(String(text).trimEnd()))
  Object.defineProperty(process, 'stderr', { value, configurable: true })
  try {
    return process.emit('SIGINT')
  } finally {
    Object.defineProperty(process, 'stderr', own)
  }
}

function watchJournal(simulation: Simulation, line: string, records: string): void {
  if (records.includes('"run-started"')) {
    simulation.rollout = new Rollout(simulation, line)
    simulation.frameworks.takenReplicas.clear()
    simulation.frameworks.takenJobs.clear()
  }
  const until = /--until (\S+)/.exec(line)?.[1]
  if (until && /"run-(started|resumed)"/.test(records))
    simulation.rollout.until = until === 'none' ? Number.POSITIVE_INFINITY : Date.parse(until)
  simulation.rollout.onJournal(records)
}

const screenOfError = ({ exitCode, message, next }: DcosctlError): Screen => ({
  exit: exitCode,
  text: message,
  next: next.map(String),
})

function screenOf({ report, next = [] }: Answer): Screen {
  if (!report) return { exit: 0, text: '', next }
  if (report.error) return screenOfError(report.error)
  const [text = '', advice = ''] = (report.text ?? '').split('Try this:')
  const points = advice.split(/\n\s*- /).slice(1)
  return { exit: 0, text: text.trim(), next: points.map(point => point.replaceAll(/\s*\\?\n\s*/g, '  ')) }
}

async function judge(
  simulation: Simulation,
  details: NonNullable<Answer['report']>['json'] | undefined,
): Promise<void> {
  const { name } = simulation.file.cluster
  const state = await (details ? stateOf(name, details.run) : findUnfinishedRun(name))
  if (!state) return
  checkDropped(simulation, state)
  if (details?.status !== 'finished') return
  const named = (details.behind ?? []).flatMap(
    ({ node, lostId }) =>
      simulation.cluster.agents.find(agent => agent.node.idOnDisk === lostId) ?? simulation.machineNamed(node) ?? [],
  )
  const skippedNames =
    /^Skipped, .*?: (.*)\.$/m.exec(reportTexts(state.plan).join('\n') ?? '')?.[1]?.split(/, | and /) ?? []
  const skipped = simulation.cluster.agents.filter(({ node }) =>
    skippedNames.some(name => name === node.idOnDisk || simulation.machineNamed(name)?.node.address === node.address),
  )
  const renamed = simulation.cluster.agents.filter(({ node }) =>
    [...state.newIds.values()].includes(node.idOnDisk ?? ''),
  )
  // Another machine at an agent's address can't be told from one with a new id, and the run warns of both.
  const successors = renamed.filter(
    agent => simulation.cluster.agents.find(({ node }) => node.address === agent.node.address) !== agent,
  )
  checkEnd(simulation, state, [...named, ...skipped, ...successors])
}
