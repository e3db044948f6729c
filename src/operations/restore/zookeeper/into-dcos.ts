// The DC/OS-specific parts of a full ZooKeeper restore.
import { restoreZookeeper } from '../../../../runbooks/restore-zookeeper.ts'
import { hasContainers } from '../subtree/changes.ts'
import { sayVersions, type Versions } from '../versions.ts'
import type { RestoreTarget } from './target.ts'

/**
 * Returns the restore target for a DC/OS cluster.
 * @param taken the version of ZooKeeper that wrote the backup
 */
export const intoDcos = (versions: Versions, taken: string): RestoreTarget => ({
  // TTL znodes need a setting that DC/OS never enables.
  marks: running => (hasContainers(running ?? taken) ? 'containers' : 'none'),
  notes: [
    'All clients need a new session: Mesos masters, Marathon and others restart and elect new leaders. Tasks keep running.',
    'Agents stay registered: Mesos keeps them in its replicated logs, which are not restored here.',
    sayVersions(versions),
  ],
  runbook: options => restoreZookeeper({ ...options, version: versions.now }),
})
