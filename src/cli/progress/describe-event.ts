// Describes an event in one line.
import type { TimestampedRunEvent } from '../../engine/events.ts'
import type { PartId } from '../../plan/types.ts'
import { appendDetailsToTitle, type PlanPartLabel, withoutNodePrefix } from './titles.ts'

export interface RunEventDescription {
  /** The node or stage that the event belongs to, or `run`. */
  readonly scope: string
  readonly text: string
}

const runLabel = 'run'

/** Returns one line about the event, or undefined for events that only the live display shows. */
export function describeRunEvent(
  event: TimestampedRunEvent,
  titles: ReadonlyMap<PartId, PlanPartLabel>,
): RunEventDescription | undefined {
  const run = (text: string): RunEventDescription => ({ scope: runLabel, text })
  const at = (part: PartId, formatText: (title: string) => string): RunEventDescription => {
    const { title, stage, lane } = titles.get(part) ?? { title: part, stage: runLabel }
    return { scope: lane?.node ?? stage, text: formatText(title) }
  }
  const stripNode = (part: PartId, text: string): string => {
    const node = titles.get(part)?.lane?.node
    return node === undefined ? text : withoutNodePrefix(node, text)
  }

  switch (event.event) {
    case 'run-started':
      return run(`${event.plan.title} (run ${event.run}, by ${event.by.user} on ${event.by.host})`)
    case 'run-resumed':
      return run(`resumed by ${event.by.user} on ${event.by.host}`)
    case 'step-started':
      return at(event.part, title => `> ${title}`)
    case 'step-named':
      return at(event.part, () => `    its name is ${event.name}`)
    case 'step-finished':
      return at(event.part, title => `+ ${appendDetailsToTitle(title, stripNode(event.part, event.evidence))}`)
    case 'step-failed':
      return at(event.part, title => `! ${title} failed: ${event.error}`)
    case 'brought-back':
      return at(event.part, title => `+ started again, ${title}: ${event.evidence}`)
    case 'gate-unwell': {
      const { saw, wanted } = event.verdict
      return at(event.part, title => `? ${title}: ${stripNode(event.part, saw)} (expected: ${wanted})`)
    }
    case 'gate-passed': {
      const { well, saw } = event.verdict
      if (!well)
        return at(event.part, title => `! ${title}: continued by your override, although ${stripNode(event.part, saw)}`)
      return at(event.part, title => `+ ${appendDetailsToTitle(title, stripNode(event.part, saw))}`)
    }
    case 'lane-started':
      return { scope: event.node, text: `= starting: ${event.because}` }
    case 'lane-finished':
      return { scope: event.node, text: '= done' }
    case 'lane-stopped':
      return { scope: event.node, text: `! failed: ${withoutNodePrefix(event.node, event.stop.reason)}` }
    case 'soaked':
      return at(event.rolling, title => `= ${title}: the canaries are healthy`)
    case 'node-dropped':
      return { scope: event.node, text: `= ${describeDroppedNode(event)}` }
    case 'held':
      return { scope: event.node, text: `= put on hold by ${event.by}: ${event.reason}` }
    case 'released':
      return { scope: event.node, text: `= released by ${event.by}` }
    case 'overridden':
      return at(event.part, title => `! ${title}: overridden by ${event.by}: ${event.reason}`)
    case 'resolved':
      return at(event.part, title => `! ${title}: ${event.as}, says ${event.by}: ${event.reason}`)
    case 'run-paused':
      return run(`! paused: ${event.stop.reason}`)
    case 'run-failed':
      return run(`! failed: ${event.stop.reason}`)
    case 'run-finished':
      return run(
        event.behind
          ? `! finished, but these have joined: ${event.behind.map(({ node, saw }) => `${node} ${saw}`).join('; ')}`
          : '+ finished',
      )
    case 'run-abandoned':
      return run(`! abandoned by ${event.by}: ${event.reason}`)
    case 'said':
      return at(event.part, () => `    ${stripNode(event.part, event.text)}`)
    case 'waiting':
      return at(event.part, () => `    ${event.text}`)
    case 'stopping':
      return run(`! ${event.text}`)
    case 'gate-asked':
      return undefined
  }
}

export const describeDroppedNode = ({
  id,
  inMaintenance,
}: Extract<TimestampedRunEvent, { event: 'node-dropped' }>): string =>
  `left the run: ${inMaintenance ? 'it is down for maintenance' : `Mesos has marked ${id} gone`}`
