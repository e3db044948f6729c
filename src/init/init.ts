// Creates the cluster file: from a master or from a backup, as the flags say.
import { resolve } from 'node:path'
import { wrongUsage } from '../base/errors.ts'
import { counted } from '../cluster/list-some.ts'
import { chosenNamePattern } from '../cluster/node-name.ts'
import { refuseExisting, writeClusterFile } from './cluster-file.ts'
import { discover } from './discover.ts'
import { recoverFromStore } from './from-store.ts'

type MasterFlag = 'master' | 'user' | 'jump' | 'known-hosts'
type StoreFlag = 'from' | 'signer' | 'endpoint' | 'region' | 'age-identity'
type InitFlags = { readonly [flag in MasterFlag | StoreFlag | 'identity' | 'name' | 'config']: string | undefined }

interface Created {
  readonly text: string
  readonly json:
    | Awaited<ReturnType<typeof recoverFromStore>>
    | ({ readonly path: string } & Pick<Awaited<ReturnType<typeof discover>>, 'clusterId' | 'masters' | 'agents'>)
}

const next = 'Next, check the cluster:  dcosctl check'

/** @param root where dcosctl is installed */
export async function init(flags: InitFlags, root: string, say: (text: string) => void): Promise<Created> {
  const { from, signer, endpoint, region, master, name } = flags
  const path = resolve(flags.config ?? process.env.DCOSCTL_CONFIG ?? 'dcosctl.yaml')
  refuseExisting(path)
  if (name !== undefined && !chosenNamePattern.test(name))
    throw wrongUsage(`--name ${name} is not a name: use letters, digits, dots and dashes.`)
  if (from !== undefined && signer !== undefined) {
    const identity = flags['age-identity'] ?? flags.identity
    const json = await recoverFromStore({ from, signer, endpoint, region, identity, name }, path)
    const lines = [
      `Created ${path} and ${json.knownHosts} from backup ${json.backup} of ${json.cluster}.`,
      'Backups contain no SSH keys or other secrets. Copy the files that the cluster file names to this host.',
      next,
    ]
    return { text: lines.join('\n'), json }
  }
  if (master === undefined || (signer ?? endpoint ?? region ?? flags['age-identity']) !== undefined)
    throw wrongUsage(
      'Name either a master, or a store with backups and the fingerprint of their signer.',
      'for a running cluster:  dcosctl init --master HOST',
      'or from a backup:  dcosctl init --from STORE --signer FINGERPRINT',
    )
  const found = await discover({ ...loginTo(master, flags), newKnownHosts: `${path}.known_hosts` }, say)
  await writeClusterFile(path, found, { name, schema: resolve(root, 'runbooks/cluster-file.schema.json') })
  const { masters, agents, clusterId } = found
  const names = masters.map(node => node.name).join(', ')
  return {
    text: `Created ${path}: ${counted(masters.length, 'master')} (${names}), ${counted(agents.length, 'agent')}.\n${next}`,
    json: { path, clusterId, masters, agents },
  }
}

/** People type `core@m1`, as they do for ssh. */
function loginTo(master: string, { user, jump, identity, 'known-hosts': knownHosts }: InitFlags) {
  const at = master.lastIndexOf('@')
  return {
    master: master.slice(at + 1),
    user: user ?? (at > 0 ? master.slice(0, at) : undefined),
    jump,
    identities: identity ? [resolve(identity)] : [],
    knownHosts: knownHosts ? [resolve(knownHosts)] : [],
  }
}
