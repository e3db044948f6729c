// Where a member also runs a Mesos master, init and the plans say what dcosctl leaves out.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { planBackup } from '../../../../src/backup/create/plan.ts'
import { listZookeeperProcesses } from '../../../../src/cluster/ensemble/installation.ts'
import { zookeeperProcessesScript } from '../../../../src/cluster/ensemble/processes.ts'
import { discoverEnsemble } from '../../../../src/operations/init/ensemble.ts'
import type { DiscoverySshHostPool } from '../../../../src/operations/init/logins.ts'
import { planMemberMaintenance } from '../../../../src/operations/maintain/plan-members.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'
import { fakeEnsemble, processLine, usualProcess } from './fake-ensemble.ts'

const note = /A Mesos master runs on \S+ Without DC\/OS, .* not back up its replicated log, .* not watch its quorum/

async function ensembleWith(hasMesos: boolean, size: number) {
  const { ctx, member, logIn } = fakeEnsemble(size)
  const stdout = `${member(1).address}\n${hasMesos ? 'mesos-master\n' : ''}${processLine(usualProcess)}\n`
  member(1).answer = script => (script === zookeeperProcessesScript ? { exit: 0, stdout, stderr: '' } : undefined)
  await logIn()
  const store = createDirectoryStore(scratch())
  return { member, ctx: { ...ctx, store: async () => store } }
}

test('a process with its name is found', async () => {
  const program = join(scratch(), 'mesos-master')
  symlinkSync('/bin/sh', program)
  const child = spawn(program, ['-c', 'echo; read -r _'])
  onTestFinished(() => void child.kill())
  await once(child.stdout, 'data')

  expect(await listZookeeperProcesses(await localShell(scratch(), {}), 'login')).toMatchObject({ hasMesosMaster: true })
})

test.each([true, false])('the plans of a backup and of a maintenance name it: %s', async hasMesos => {
  const { ctx } = await ensembleWith(hasMesos, 3)
  const flags = { names: [], masters: true, reboot: 'always', reason: 'a test' } as const

  const plans = [await planBackup(ctx, { quiet: true }), await planMemberMaintenance(ctx, flags)]

  expect(plans.map(({ notes }) => notes.some(({ text }) => note.test(text)))).toEqual([hasMesos, hasMesos])
})

test.each([true, false])('init names it: %s', async hasMesos => {
  const { ctx, member } = await ensembleWith(hasMesos, 1)
  member(1).files['/etc/zoo.cfg'] = 'dataDir=/data\nclientPort=2181'
  const logins = { firstNode: { name: 'zk1' }, access: {}, host: ctx.hosts.host, reachOthers: async () => new Map() }
  const said: string[] = []

  await discoverEnsemble(logins as unknown as DiscoverySshHostPool, 'root', { server: undefined }, text =>
    said.push(text),
  )

  expect(note.test(said.join())).toBe(hasMesos)
})
