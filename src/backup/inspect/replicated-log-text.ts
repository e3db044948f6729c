// Formats the output of `inspect replicated-log`.

import { formatBytes } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import type { ReplicatedLogCheckResult } from '../../formats/replicated-log/archive.ts'
import type { OverlaySummary } from '../../formats/replicated-log/overlay.ts'
import type { RegistrySummary } from '../../formats/replicated-log/registry.ts'
import { alignColumns } from './columns.ts'

export const formatReplicatedLogReport = (verdicts: readonly ReplicatedLogCheckResult[]): string =>
  verdicts.map(formatOneLog).join('\n\n')

function formatOneLog(verdict: ReplicatedLogCheckResult): string {
  if (!verdict.sound)
    return `${verdict.log}: the data can't be verified\nbecause ${toPrintableLine(formatLogDamage(verdict))}`
  const { log, replica, description, concerns } = verdict
  const { status, begin, end, holes, unlearned, variables } = description
  const tornTailNotes = replica.tornTails.map(
    tail => `a write was under way when it was copied: ${tail.file}, byte ${tail.offset}`,
  )
  return [
    `${log}: ${status}, positions ${begin} to ${end}, ${holes.length} holes, ${unlearned.length} unlearned`,
    ...[...concerns, ...tornTailNotes].map(note => `  note: ${toPrintableLine(note)}`),
    ...Object.entries(variables).flatMap(([name, variable]) => [
      '',
      `${toPrintableLine(name)}: ${formatBytes(variable.bytes)}, version ${variable.uuid}`,
      ...('minimumCapabilities' in variable
        ? registryLines(variable)
        : 'overlays' in variable
          ? overlayLines(variable)
          : []),
    ]),
  ].join('\n')
}

export const formatLogDamage = ({
  file,
  offset,
  problem,
}: Extract<ReplicatedLogCheckResult, { readonly sound: false }>): string =>
  `${file}${offset === undefined ? '' : `, byte ${offset}`}: ${problem}`

function registryLines({ agents, unreachable, gone, quotas, weights, minimumCapabilities }: RegistrySummary): string[] {
  const amounts = (resources: Readonly<Record<string, number>>) =>
    Object.entries(resources)
      .map(([name, value]) => `${name} ${value}`)
      .join(', ') || 'none'
  return [
    `  ${agents.length} agents, ${unreachable.length} unreachable, ${gone.length} gone; needs ${minimumCapabilities.join(', ') || 'no capability'}`,
    ...quotas.map(({ role, guarantees, limits }) =>
      printableItem(`quota of ${role}: guarantees ${amounts(guarantees)}; limits ${amounts(limits)}`),
    ),
    ...weights.map(({ role, weight }) => printableItem(`weight of ${role}: ${weight}`)),
    ...table(
      ['agent', 'state', 'host or since'],
      [
        ...agents.map(({ id, hostname }) => [id, 'admitted', hostname]),
        ...unreachable.map(({ id, since }) => [id, 'unreachable', since]),
        ...gone.map(({ id, since }) => [id, 'gone', since]),
      ],
    ),
  ]
}

function overlayLines({ overlays, agents }: OverlaySummary): string[] {
  return [
    ...overlays.map(({ name, subnet }) => printableItem(`overlay ${name}: ${subnet ?? 'no IPv4 subnet'}`)),
    ...table(
      ['agent', 'overlay', 'subnet'],
      agents.flatMap(({ ip, subnets }) => subnets.map(({ overlay, subnet }) => [ip, overlay, subnet ?? '-'])),
    ),
  ]
}

const indented = (line: string): string => `  ${line}`

const printableItem = (text: string): string => indented(toPrintableLine(text))

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string[] =>
  rows.length === 0 ? [] : alignColumns([head, ...rows.map(row => row.map(toPrintableLine))], 0).map(indented)
