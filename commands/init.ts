// `dcosctl init`: discovers a cluster from one of its masters and writes the cluster file.
import { Flags } from '@oclif/core'
import { BaseCommand } from '../src/cli/base-command.ts'

export default class Init extends BaseCommand {
  static override summary = 'Discover a cluster from one of its masters and create its cluster file.'
  static override description =
    `Finds the other masters and the agents, then logs in to each node to learn its name. New SSH host keys are shown to you before they are trusted.
An existing cluster file is never overwritten.
If the control host is lost, --from restores the cluster file and the known hosts from the newest backup.`
  static override examples = [
    '<%= config.bin %> init --master 10.0.0.11 --user core',
    {
      description: 'With your own key and known_hosts file:',
      command: '<%= config.bin %> init --master m1.example --identity ~/.ssh/dcos --known-hosts ./known_hosts',
    },
    {
      description: 'On a new control host, after the old one was lost:',
      command: '<%= config.bin %> init --from s3://my-backups --signer SHA256:… --identity age.key',
    },
  ]
  static override flags = {
    from: Flags.string({
      description: 'restore the cluster file from the backups in this store: s3://BUCKET/PREFIX or a directory',
      exclusive: ['master', 'user', 'known-hosts'],
      dependsOn: ['signer'],
      helpValue: 'STORE',
    }),
    signer: Flags.string({
      description: 'with --from: fingerprint of the key that signed the backups (SHA256:…)',
      helpValue: 'FINGERPRINT',
    }),
    endpoint: Flags.string({
      description: 'with --from: URL of an S3 server other than AWS',
      helpValue: 'URL',
    }),
    region: Flags.string({
      description: 'with --from: region of the bucket',
      helpValue: 'REGION',
    }),
    master: Flags.string({
      description: 'any master: a host name, an address, or a Host from ~/.ssh/config',
      helpValue: 'HOST',
    }),
    user: Flags.string({ description: 'user to log in as (default: as in ~/.ssh/config)', helpValue: 'USER' }),
    identity: Flags.string({
      description: 'private key file (default: as in ~/.ssh/config); with --from: age key that opens the backups',
      helpValue: 'FILE',
    }),
    'known-hosts': Flags.string({ description: 'additional known_hosts file', helpValue: 'FILE' }),
    name: Flags.string({
      description: "name for the cluster (default: the cluster's name in Mesos)",
      helpValue: 'NAME',
    }),
  }

  async run() {
    const { flags } = await this.parse(Init)
    const { resolve } = await import('node:path')
    const { discover } = await import('../src/init/discover.ts')
    const { refuseExisting, writeClusterFile } = await import('../src/init/cluster-file.ts')
    const path = resolve(flags.config ?? process.env.DCOSCTL_CONFIG ?? 'dcosctl.yaml')
    refuseExisting(path)
    if (flags.from !== undefined && flags.signer !== undefined) {
      const { recoverFromStore } = await import('../src/init/from-store.ts')
      const { from, signer, endpoint, region, identity, name } = flags
      const back = await recoverFromStore({ from, signer, endpoint, region, identity, name }, path)
      this.answer(
        `Created ${path} and ${back.knownHosts} from backup ${back.backup} of ${back.cluster}.\nBackups contain no SSH keys or other secrets. Copy the files that the cluster file names to this host.\nNext, check the cluster:  dcosctl check`,
      )
      return back
    }
    if (
      flags.master === undefined ||
      flags.signer !== undefined ||
      flags.endpoint !== undefined ||
      flags.region !== undefined
    ) {
      const { DcosctlError } = await import('../src/base/errors.ts')
      throw new DcosctlError('USAGE', {
        what: 'Name either a master, or a store with backups and the fingerprint of their signer.',
        state: 'Nothing was written.',
        next: [
          'for a running cluster:  dcosctl init --master HOST',
          'or from a backup:  dcosctl init --from STORE --signer FINGERPRINT',
        ],
      })
    }
    const found = await discover(
      {
        master: flags.master,
        user: flags.user,
        identities: flags.identity ? [resolve(flags.identity)] : [],
        knownHosts: flags['known-hosts'] ? [resolve(flags['known-hosts'])] : [],
        newKnownHosts: `${path}.known_hosts`,
      },
      this.tell,
    )
    const schema = resolve(this.config.root, 'runbooks/cluster-file.schema.json')
    await writeClusterFile(path, found, { name: flags.name, schema })
    const { masters, agents, clusterId } = found
    this.answer(
      `Created ${path}: ${masters.length} ${masters.length === 1 ? 'master' : 'masters'} (${masters.map(({ name }) => name).join(', ')}), ${agents.length} ${agents.length === 1 ? 'agent' : 'agents'}.\nNext, check the cluster:  dcosctl check`,
    )
    return { path, clusterId, masters, agents }
  }
}
