// The DC/OS-specific parts of a full ZooKeeper restore.
import { buildRestoreZookeeperPlan } from '../../../../runbooks/restore-zookeeper.ts'
import { supportsContainerZnodes } from '../subtree/changes.ts'
import { formatRestoreVersionNote, type RestoreDcosVersions } from '../versions.ts'
import type { ZookeeperRestoreTarget } from './target.ts'

/**
 * Returns the restore target for a DC/OS cluster.
 * @param taken the version of ZooKeeper that wrote the backup
 */
export const createDcosRestoreTarget = (versions: RestoreDcosVersions, taken: string): ZookeeperRestoreTarget => ({
  // TTL znodes need a setting that DC/OS never enables.
  marks: running => (supportsContainerZnodes(running ?? taken) ? 'containers' : 'none'),
  notes: [
    'All clients need a new session: Mesos masters, Marathon and others restart and elect new leaders. Tasks keep running.',
    'Agents stay registered: Mesos keeps them in its replicated logs, which are not restored here.',
    formatRestoreVersionNote(versions),
  ],
  runbook: options => buildRestoreZookeeperPlan({ ...options, version: versions.now }),
})
