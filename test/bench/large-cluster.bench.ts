// What whole commands take on a simulated cluster of 10,000 agents, 4,000 apps, 1,000 pods and 20,000 tasks.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { repository } from '../lab/paths.ts'
import { cost, missing } from './measure.ts'
import { figure, log, target } from './report.ts'

const bench = 'large-cluster'
const most = { cpuSeconds: 5, peakMb: 300 }
const commands = [['status'], ['check', '--all'], ['apps', 'lint', '--live']]

const why = missing({})
if (why) log({ bench, skipped: why })
else {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-bench-large-'))
  const server = spawn(process.execPath, [join(import.meta.dirname, 'large-cluster-server.ts'), folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  try {
    await once(server.stdout, 'data')
    const env = { PATH: process.env.PATH, HOME: folder, XDG_STATE_HOME: join(folder, 'state') }
    for (const command of commands) {
      const name = command.join(' ')
      const argv = [join(repository, 'bin/dcosctl'), ...command, '--config', join(folder, 'dcosctl.yaml')]
      // Findings end with 3.
      const { cpuSeconds, peakMb } = cost(argv, { env, exits: [3] })
      figure(bench, `${name}, processor time`, cpuSeconds, 's')
      figure(bench, `${name}, memory`, peakMb, 'MB')
      target(bench, `${name}, below ${most.cpuSeconds} s of processor time`, most.cpuSeconds / cpuSeconds, 1)
      target(bench, `${name}, below ${most.peakMb} MB`, most.peakMb / peakMb, 1)
    }
  } finally {
    server.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}
