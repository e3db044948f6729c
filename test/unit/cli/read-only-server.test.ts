// Whole commands at a real server that has lost its quorum, and is in read-only mode.
// @module-tag heavy

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import { terminalReporter } from '../../../src/cli/terminal-reporter.ts'
import type { Host } from '../../../src/clients/ssh/host.ts'
import { listConfigLocations, loadClusterFile } from '../../../src/cluster/config/load.ts'
import { ensembleFileSchema } from '../../../src/cluster/config/schema.ts'
import { createClusterContext } from '../../../src/cluster/context/open.ts'
import { refuseWhileRunIsActive } from '../../../src/cluster/lock/session.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { unless } from '../../utils/needs.ts'
import { dialLoopback, type Ensemble, ensembleUnavailable, startReadOnlyServer } from '../clients/zookeeper/ensemble.ts'
import { mastersOnDisk } from '../cluster/lock/disks/masters-on-disk.ts'
import { commandsIn } from './commands-in-folder.ts'

describe('a server in read-only mode', { ...unless(ensembleUnavailable), timeout: 2 * hangLimitMs }, () => {
  let ensemble: Ensemble
  let folder: string
  let connect: string
  const { dcosctl, expectRun } = commandsIn(() => folder)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-read-only-'))
    ensemble = await startReadOnlyServer()
    connect = `127.0.0.1:${ensemble.members[0]?.port}`
    const lines = [
      'kind: zookeeper',
      'cluster: { name: ro, id: 5d0c4a52-6f0e-4a59-9b7e-2f1f6f3c8a11 }',
      `connect: ${connect}`,
      `store: { directory: ${folder} }`,
      'encryption: none',
      // A command that waits for a session would outlast the test.
      'zookeeper: { sessionTimeout: 10m }',
      'patience: { cluster: { within: 3s } }',
    ]
    writeFileSync(join(folder, 'dcosctl.yaml'), lines.join('\n'), { mode: 0o600 })
  }, 2 * hangLimitMs)
  afterAll(async () => {
    await ensemble?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  test('init says so, and advises nothing that needs a cluster file', async () => {
    const { exit, said } = await dcosctl(`init --connect ${connect} --config new.yaml`)

    expect([exit, existsSync(join(folder, 'new.yaml'))]).toEqual([10, false])
    expect(said).toMatch(/read-only, because it has no quorum.*start the other servers/)
    expect(said).not.toContain('dcosctl check')
  })

  test('status and check wait for no session', async () => {
    await expectRun('status', 0, `${connect} read-only`)
    await expectRun('check --all', 3, 'read-only, because it has no quorum')
  })

  test('over SSH, the search for an active run waits for no session', async () => {
    const disks = mastersOnDisk(['zk1'])
    const { ctx } = fakeContext({})
    const member = { name: 'zk1', address: '127.0.0.1', runAs: 'zookeeper', config: '/zoo.cfg', dataDir: '/data' }
    const file = ensembleFileSchema.parse({
      kind: 'zookeeper',
      cluster: ctx.file.cluster,
      members: [{ ...member, clientPort: ensemble.members[0]?.port }],
      ssh: {},
      zookeeper: { sessionTimeout: '10m' },
    })
    const host = async (name: string): Promise<Host> => ({
      ...(await disks.ctx.hosts.host(name)),
      connect: port => dialLoopback(port, hangLimitMs),
    })

    await expect(refuseWhileRunIsActive({ ...ctx, file, hosts: { ...ctx.hosts, host } })).resolves.toBeUndefined()
  })

  test('a backup waits for a quorum only if nobody is there to try again', async () => {
    const { exit, said } = await dcosctl('backup --progress plain')

    expect([exit, said]).toEqual([10, expect.stringContaining('No server of ZooKeeper has a quorum')])
    expect(said).not.toContain('Waiting')

    const waiting = vi.fn()
    const { file } = await loadClusterFile(listConfigLocations(undefined, {}, folder))
    const options = { store: folder, encryption: 'none' } as const
    const plan = planBackupByMethod(
      createClusterContext(file, {}, terminalReporter),
      options,
      { unattended: true },
      'me',
      waiting,
    )
    await expect(plan).rejects.toThrow('has a quorum')
    expect(waiting).toHaveBeenCalled()
  })
})
