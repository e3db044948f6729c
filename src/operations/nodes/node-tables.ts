// Formats the tables of `dcosctl node list`.

import { formatTable } from '../../base/text/table.ts'
import { colourize } from '../../base/text/terminal.ts'
import { wrapText } from '../../base/text/wrap.ts'
import { formatServiceNames } from '../../plan/facts/ranks.ts'
import type { ListedNode } from './listed-node.ts'

const unknown = '?'

export function formatNodeTables(nodes: readonly ListedNode[], colours: boolean): string {
  const state = ({ state }: ListedNode) => (state === 'active' ? state : colourize.red(state, colours))
  const commonCells = (node: ListedNode) => [node.name, node.address ?? unknown, node.version ?? unknown, state(node)]
  const masters = nodes.filter(({ role }) => role === 'master')
  const agents = nodes.filter(({ role }) => role === 'agent')
  const masterRows = masters.map(masterNode => [...commonCells(masterNode), formatServiceNames(masterNode.leads)])
  const agentRows = agents.map(agentNode => [...commonCells(agentNode), ...formatUsageCells(agentNode)])
  const reasonLines = masters.flatMap(({ name, reason }) => (reason ? wrapText(`  ${name}: ${reason}`, 80, '  ') : []))
  return [
    formatTable(['master', 'address', 'DC/OS', 'state', 'leads'], masterRows, [11, 15, 8, 12], colours),
    ...reasonLines,
    ...(agents.length === 0
      ? []
      : ['', formatTable(['agent', 'address', 'DC/OS', 'state', 'CPU', 'memory', 'disk'], agentRows, widths, colours)]),
  ].join('\n')
}

const widths = [15, 15, 8, 14, 5, 6]

const formatUsageCells = ({ used }: ListedNode): readonly string[] =>
  used ? [used.cpus, used.memory, used.disk].map(usedShare => `${Math.round(usedShare * 100)}%`) : ['', '', '']
