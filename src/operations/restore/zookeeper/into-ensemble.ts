// The ensemble-specific parts of a full ZooKeeper restore, into the backup's ensemble or a new one.
import { restoreEnsemble } from '../../../../runbooks/restore-ensemble.ts'
import { refused } from '../../../base/errors.ts'
import type { World } from '../../../cluster/context/world.ts'
import { memberHost } from '../../../cluster/discovery/ensemble.ts'
import { oldestServer } from '../../../cluster/discovery/zookeeper-server.ts'
import type { MemberHost } from '../../../cluster/ensemble/installation.ts'
import { javaProperty } from '../../../cluster/ensemble/processes.ts'
import { isEveryAddress } from '../../../formats/zookeeper/zoo-cfg.ts'
import { notes } from '../../../plan/words.ts'
import type { ContentOf } from '../../../store/content.ts'
import type { Manifest } from '../../../store/manifest.ts'
import { isOfOtherMembers } from '../other-members.ts'
import { hasContainers } from '../subtree/changes.ts'
import { sayStandInUnit } from './members-ready.ts'
import type { RestoreTarget } from './target.ts'

/**
 * Returns the restore target for a standalone ensemble.
 * @throws DcosctlError REFUSED if a member is another machine, or could not load the data; NodeError
 */
export async function intoEnsemble(
  world: World,
  backup: Manifest,
  { largestZnode }: ContentOf<'zookeeper-files'>,
): Promise<RestoreTarget> {
  const { members = [] } = world.file
  const hosts = await Promise.all(members.map(async ({ name }) => ({ name, ...(await memberHost(world, name)) })))
  const tooSmall = hosts
    .filter(host => largestZnode && largestZnode.bytes > largestLoadable(host))
    .map(({ name }) => name)
  if (largestZnode && tooSmall.length > 0)
    throw refused(
      `ZooKeeper on ${tooSmall.join(', ')} could not load this backup: ${largestZnode.path} has ${largestZnode.bytes} bytes, more than jute.maxbuffer allows there.`,
      `start every member with:  -Djute.maxbuffer=${2 * largestZnode.bytes}`,
    )
  const isSame = !isOfOtherMembers(backup, world.file)
  const config = configZnode(hosts)
  // ZooKeeper 3.4 would delete containers, so a different ensemble only gets them if its version is known.
  const version = await oldestServer(world)
  const keepsContainers = version === undefined ? isSame : hasContainers(version)
  const withoutUnit = members.filter(({ unit }) => unit === undefined).map(({ name }) => name)
  const newMarks = hosts.every(hasTtl) ? 'containers-and-ttl' : 'containers'
  return {
    marks: () => (keepsContainers ? newMarks : 'none'),
    notes: notes(
      'All clients lose their sessions. Those that remember what they read, such as Kafka and Solr, should be stopped before, and started again afterwards.',
      !isSame &&
        'Members that are only in the backup are not touched. Stop them and their nightly backups, and point the clients to the new ones.',
      withoutUnit.length > 0 && sayStandInUnit(withoutUnit),
    ),
    runbook: options => restoreEnsemble({ ...options, withoutUnit, lay: { ...options.lay, config } }),
  }
}

/**
 * Builds the config znode's lines as apache/zookeeper QuorumMaj.toString does. The version is the dynamic config file's
 * suffix.
 */
function configZnode(hosts: readonly MemberHost[]): readonly string[] {
  const named = hosts.flatMap(({ servers }) => servers.filter(({ host }) => !isEveryAddress(host)))
  const lines = new Map(named.toSorted((a, b) => a.id - b.id).map(({ id, written }) => [id, written]))
  const version = /\.([0-9a-f]+)$/.exec(hosts[0]?.dynamicConfig ?? '')?.[1] ?? '0'
  return lines.size === 0 ? [] : [...lines.values(), `version=${version}`]
}

const hasTtl = ({ settings, process }: MemberHost): boolean =>
  (settings.get('extendedTypesEnabled') ?? (process && javaProperty(process, 'zookeeper.extendedTypesEnabled'))) ===
  'true'

/**
 * Returns the largest znode that a server can load (apache/zookeeper BinaryInputArchive.checkLength). Only a running
 * process shows the limit.
 */
const largestLoadable = ({ process }: MemberHost): number =>
  process ? (Number(javaProperty(process, 'jute.maxbuffer')) || 0xfffff) + 1024 : Number.POSITIVE_INFINITY
