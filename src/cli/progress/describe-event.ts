// Describes an event in one line.
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { appendDetailsToTitle, type PlanPartLabel, withoutNodePrefix } from '../../plan/part-labels.ts'
import type { PartId } from '../../plan/types.ts'
import { describeEarlyClose } from './warnings.ts'

export interface RunEventDescription {
  /** The node or stage that the event belongs to, or `run`. */
  readonly nodeOrStage: string
  readonly text: string
}

const runLabel = 'run'

/** Returns one line about the event, or undefined for events that only the live display shows. */
export function describeRunEvent(
  event: TimestampedRunEvent,
  partLabels: ReadonlyMap<PartId, PlanPartLabel>,
): RunEventDescription | undefined {
  const toRunLevelDescription = (message: string): RunEventDescription => ({ nodeOrStage: runLabel, text: message })
  const at = (partId: PartId, formatText: (partTitle: string) => string): RunEventDescription => {
    const { title, stage: stageId, lane } = partLabels.get(partId) ?? { title: partId, stage: runLabel }
    return { nodeOrStage: lane?.node ?? stageId, text: formatText(title) }
  }
  const stripNode = (partId: PartId, message: string): string => {
    const nodeName = partLabels.get(partId)?.lane?.node
    return nodeName === undefined ? message : withoutNodePrefix(nodeName, message)
  }

  switch (event.event) {
    case 'run-started':
      return toRunLevelDescription(`${event.plan.title} (run ${event.run}, by ${event.by.user} on ${event.by.host})`)
    case 'run-resumed':
      return toRunLevelDescription(`resumed by ${event.by.user} on ${event.by.host}`)
    case 'step-started':
      return at(event.part, stepTitle => `> ${stepTitle}`)
    case 'step-named':
      return at(event.part, () => `    its name is ${event.name}`)
    case 'step-finished':
      return at(event.part, stepTitle => `+ ${appendDetailsToTitle(stepTitle, stripNode(event.part, event.evidence))}`)
    case 'step-failed':
      return at(event.part, stepTitle => `! ${stepTitle} failed: ${event.error}`)
    case 'brought-back':
      return at(event.part, partTitle => `+ ${partTitle}: ${describeEarlyClose(event)}`)
    case 'gate-unwell': {
      const { observed, expected } = event.verdict
      return at(event.part, gateTitle => `? ${gateTitle}: ${stripNode(event.part, observed)} (expected: ${expected})`)
    }
    case 'gate-passed': {
      const { passed: isHealthy, observed } = event.verdict
      if (!isHealthy)
        return at(
          event.part,
          title => `! ${title}: continued by your override, although ${stripNode(event.part, observed)}`,
        )
      return at(event.part, gateTitle => `+ ${appendDetailsToTitle(gateTitle, stripNode(event.part, observed))}`)
    }
    case 'lane-started':
      return { nodeOrStage: event.node, text: `= starting: ${event.reason}` }
    case 'lane-finished':
      return { nodeOrStage: event.node, text: '= done' }
    case 'lane-stopped':
      return { nodeOrStage: event.node, text: `! failed: ${withoutNodePrefix(event.node, event.stop.reason)}` }
    case 'soaked':
      return at(event.rolling, rolloutTitle => `= ${rolloutTitle}: the canaries are healthy`)
    case 'node-dropped':
      return { nodeOrStage: event.node, text: `= ${describeDroppedNode(event)}` }
    case 'held':
      return { nodeOrStage: event.node, text: `= put on hold by ${event.by}: ${event.reason}` }
    case 'released':
      return { nodeOrStage: event.node, text: `= released by ${event.by}` }
    case 'overridden':
      return at(event.part, gateTitle => `! ${gateTitle}: overridden by ${event.by}: ${event.reason}`)
    case 'resolved':
      return at(event.part, stepTitle => `! ${stepTitle}: ${event.as}, says ${event.by}: ${event.reason}`)
    case 'run-paused':
      return toRunLevelDescription(`! paused: ${event.stop.reason}`)
    case 'run-failed':
      return toRunLevelDescription(`! failed: ${event.stop.reason}`)
    case 'run-finished':
      return toRunLevelDescription(
        event.behind
          ? `! finished, but these have joined: ${event.behind.map(({ node, observed }) => `${node} ${observed}`).join('; ')}`
          : '+ finished',
      )
    case 'run-abandoned':
      return toRunLevelDescription(`! abandoned by ${event.by}: ${event.reason}`)
    case 'said':
      return at(event.part, () => `    ${stripNode(event.part, String(event.text))}`)
    case 'waiting':
      return at(event.part, () => `    ${event.text}`)
    case 'stopping':
      return toRunLevelDescription(`! ${event.text}`)
    case 'gate-asked':
      return undefined
  }
}

export const describeDroppedNode = ({
  id: agentId,
  inMaintenance,
}: Extract<TimestampedRunEvent, { event: 'node-dropped' }>): string =>
  `left the run: ${inMaintenance ? 'it is down for maintenance' : `Mesos has marked ${agentId} gone`}`
