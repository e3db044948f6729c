// What each command of the installed program takes on a small and on a large simulated cluster.
import { type ClusterSize, measureCommands } from './commands.ts'
import { largeClusterUnavailable } from './large-cluster.ts'
import { atMost, figure, log } from './report.ts'

const bench = 'commands'
const small: ClusterSize = { agents: 10, znodes: 3000, dataBytes: 200, records: 500 }
const large: ClusterSize = { agents: 200, znodes: 60_000, dataBytes: 200, records: 10_000 }

if (largeClusterUnavailable) log({ bench, skipped: largeClusterUnavailable })
else {
  const costs = { small: await measureCommands(small), large: await measureCommands(large) }
  for (const [size, costByCommand] of Object.entries(costs))
    for (const [command, { cpuSeconds, peakMb }] of costByCommand) {
      figure(bench, `${command}: CPU, ${size}`, cpuSeconds, 's')
      figure(bench, `${command}: memory, ${size}`, peakMb, 'MB')
    }
  const growths = [...costs.large].map(
    ([command, { cpuSeconds }]) => cpuSeconds / (costs.small.get(command)?.cpuSeconds ?? 0),
  )
  atMost(bench, 'largest growth of CPU time, for 20 times the input', Math.max(...growths), 20)
  atMost(bench, 'MB of memory', Math.max(...costs.large.values().map(({ peakMb }) => peakMb)), 400)
}
