// @module-tag slow
// dcosctl takes a file of its state folder that it can't parse for missing, so no command would fail on such a file.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { readWarningRecord } from '../../src/backup/create/warnings.ts'
import { listConfigLocations, loadClusterFile } from '../../src/cluster/config/load.ts'
import type { ClusterContext } from '../../src/cluster/context/cluster-context.ts'
import { type NodeRecord, readNodeRecords } from '../../src/cluster/discovery/nodes/node-records.ts'
import { readAgentsNeedingAttention } from '../../src/cluster/discovery/nodes/watched-agents.ts'
import { readWrittenBackupsStateFile } from '../../src/cluster/discovery/store/written-backups.ts'
import { metricsHistoryFile } from '../../src/health/checklist/history.ts'
import { freeSpaceHistoryFile } from '../../src/operations/disk/growth.ts'
import { readLastBackupRecord } from '../../src/runs/backup-command/record.ts'
import { hostOf, json, releasedSites } from './releases.ts'

test.each(releasedSites)('the state folder of %s, %s is read whole', async (release, site) => {
  const { home } = hostOf(release, site)
  const stateFolder = join(home, '.local/state/dcosctl/lab')
  const { file } = await loadClusterFile(listConfigLocations(join(home, 'dcosctl.yaml'), {}, home))
  const environment = { XDG_STATE_HOME: join(home, '.local/state') }
  vi.stubEnv('XDG_STATE_HOME', environment.XDG_STATE_HOME)
  const readLines = (path: string) =>
    readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
  /** Each returns what dcosctl reads, and what is stored. */
  const readers: Readonly<Record<string, (path: string) => Promise<readonly [unknown, unknown]>>> = {
    'last-backup.json': async path => [
      await readLastBackupRecord(path, file.cluster.id),
      // `was` is only another name of `code`.
      JSON.parse(readFileSync(path, 'utf8'), (key, value) => (key === 'was' ? undefined : value)),
    ],
    'written-backups.json': async path => [
      await readWrittenBackupsStateFile({ file, stateFolder } as ClusterContext),
      json(path),
    ],
    'backup-warnings.json': async path => [await readWarningRecord(stateFolder), json(path)],
    'history.jsonl': async path => [await metricsHistoryFile.read(environment, 'lab'), readLines(path)],
    'disks.jsonl': async path => [await freeSpaceHistoryFile.read(environment, 'lab'), readLines(path)],
    'watched-agents.jsonl': async path => [await readAgentsNeedingAttention({ file }), readLines(path).at(-1).agents],
  }

  for (const name of readdirSync(stateFolder).filter(name => !['runs', 'nodes'].includes(name))) {
    expect(Object.keys(readers)).toContain(name)
    const [read, stored] = (await readers[name]?.(join(stateFolder, name))) ?? []
    expect(read, name).toMatchObject(stored as object)
  }

  const nodesFolder = join(stateFolder, 'nodes')
  for (const name of existsSync(nodesFolder) ? readdirSync(nodesFolder).filter(name => name !== '.key') : []) {
    const [node, stored] = [basename(name, '.json'), json(join(nodesFolder, name)) as readonly NodeRecord[]]
    const nodes: ReadonlyMap<string, unknown> = new Map([[node, { address: stored[0]?.address }]])
    expect(await readNodeRecords({ stateFolder, nodes } as ClusterContext, node), name).toMatchObject(stored)
  }
})
