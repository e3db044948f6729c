// Guards of ensembles that are reached by their connection string.
import type { Mutation } from '../mutation.ts'

const withServers = ['test/unit/cli/connection-string.test.ts']

export const connectionStringMutations: readonly Mutation[] = [
  {
    name: 'connection/only-into-empty',
    rule: 'Through the client port, everything is restored only into an empty ensemble.',
    file: 'src/operations/restore/through-client-port.ts',
    find: 'if (top.length > 0)',
    replace: 'if (top.length < 0)',
    tests: withServers,
  },
  {
    name: 'connection/shows-servers',
    rule: 'A restore without a host to identify shows the servers, also with --confirm.',
    file: 'src/runs/run-restore.ts',
    find: 'if (plan.summary && !flags.plan',
    replace: 'if (plan.summary && flags.plan',
    tests: withServers,
  },
  {
    name: 'connection/given-key',
    rule: 'A signing key that everybody can read is not used.',
    file: 'src/cluster/config/signing.ts',
    find: '.mode & 0o007',
    replace: '.mode & 0',
    tests: ['test/unit/cluster/config/signing.test.ts'],
  },
]
