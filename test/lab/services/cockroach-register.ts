// Decides whether this master's CockroachDB founds a cluster or joins one. Rules: dcos/dcos packages/cockroach, register.py.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { addToMemberList, readMemberList, takeLock } from './member-list.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

const cockroachMemberList = '/cockroach/nodes'

const user = 'dcos_cockroach'
const runFolder = '/run/dcos/cockroach'

export async function registerCockroach(session: ZookeeperSession, address: string): Promise<void> {
  execFileSync('install', ['-d', '-m', '700', '-o', user, runFolder])
  await session.ensure('/cockroach/locking')
  if (!(await readMemberList(session, cockroachMemberList)).includes(address)) {
    await takeLock(session, '/cockroach/lock')
    if ((await readMemberList(session, cockroachMemberList)).length === 0) await startWithoutJoin()
  }
  const nodes = await addToMemberList(session, cockroachMemberList, address)
  writeFileSync(`${runFolder}/nodes`, nodes.join(','))
}

/** An empty store becomes a new cluster, and any other stays in its own. The unit's time limit ends the wait. */
async function startWithoutJoin(): Promise<void> {
  const uid = Number(execFileSync('id', ['-u', user]))
  const server = spawn('/opt/mesosphere/active/cockroach/bin/cockroach.sh', ['--without-join'], {
    uid,
    stdio: 'inherit',
  })
  const ended = once(server, 'exit')
  while (!(await knowsClusterId())) await sleep(250)
  server.kill('SIGTERM')
  await ended
}

async function knowsClusterId(): Promise<boolean> {
  const answer = await fetch('http://127.0.0.1:8090/_status/gossip/local').catch(() => undefined)
  return answer?.ok === true && (await answer.text()).includes('"cluster-id"')
}
