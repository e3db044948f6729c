// Which processes count as this host's cron daemon, asked of the kernel in a PID namespace of its own.
import { execFileSync, spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { unless } from '../../utils/needs.ts'

const ownProcesses = ['--pid', '--fork', '--mount-proc']
const whyNot = spawnSync('unshare', [...ownProcesses, 'true']).status === 0 ? undefined : 'no PID namespace can be made'

const module = new URL('../../../src/schedule/cron-daemon.ts', import.meta.url)
const question = `process.stdout.write(String(await (await import('${module}')).isCronDaemonRunning()))`

function askAfter(preparation: string): string {
  const script = `set -e\n${preparation}\nexec "$0" --input-type=module -e "$1"`
  const args = [...ownProcesses, 'bash', '-c', script, process.execPath, question]
  return execFileSync('unshare', args, { encoding: 'utf8' })
}

test.for([
  { name: 'cron', starter: 'env', counts: true },
  { name: 'crond', starter: 'env', counts: true },
  { name: 'anacron', starter: 'env', counts: false },
  { name: 'cron', starter: 'unshare --pid --fork', counts: false },
])('$name, started by $starter, counts: $counts', unless(whyNot), ({ name, starter, counts }) => {
  const start = `read -r _ < <(${starter} sh -ec 'printf ${name} >/proc/self/comm; echo ready; sleep 60; exit')`

  expect(askAfter(start)).toBe(String(counts))
})

test('a killed one that nobody has reaped does not count', unless(whyNot), () => {
  const startAndKill = `
read -r pid parent < <(sh -c 'printf cron >/proc/self/comm; echo $$ $PPID; sleep 60; exit' & exec sleep 60)
until grep -qx sleep /proc/$parent/comm; do sleep 0.1; done
kill -KILL $pid
until grep -q zombie /proc/$pid/status; do test -e /proc/$pid; sleep 0.1; done`

  expect(askAfter(startAndKill)).toBe('false')
})
