// Guards of ensembles that are reached by their connection string.
import type { Mutation } from '../mutation.ts'

const withServers = ['test/unit/cli/connection-string.test.ts']

export const connectionStringMutations: readonly Mutation[] = [
  {
    name: 'connection/only-into-empty',
    rule: 'Through the client port, everything is restored only into an empty ensemble.',
    file: 'src/operations/restore/through-client-port.ts',
    find: 'if (topLevelZnodeNames.length > 0)',
    replace: 'if (topLevelZnodeNames.length < 0)',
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
  {
    name: 'connection/empty-backup',
    rule: 'A backup of an empty tree is not restored as everything.',
    file: 'src/operations/restore/bad-backup.ts',
    find: "hasNoZnodeToRestore(manifest) && restoreAttempt.kind === 'zookeeper'",
    replace: 'false',
    tests: ['test/unit/cli/connection-string-trouble.test.ts'],
    testTitle: 'a backup after the loss',
  },
  {
    name: 'connection/other-lock-kept',
    rule: "A mirror does not delete another cluster file's lock.",
    file: 'src/operations/restore/subtree/compare.ts',
    find: 'if (isTokenOfOtherLock(path, data))',
    replace: 'if (false)',
    tests: ['test/unit/operations/restore/subtree/other-locks.test.ts'],
    testTitle: 'neither deletes it',
  },
  {
    name: 'connection/other-lock-not-restored',
    rule: "A restore does not write another cluster file's lock.",
    file: 'src/operations/restore/subtree/desired-subtree.ts',
    find: 'if (isTokenOfOtherLock(path, data))',
    replace: 'if (false)',
    tests: ['test/unit/operations/restore/subtree/other-locks.test.ts'],
    testTitle: 'does not bring back',
  },
  {
    name: 'connection/quota-kept',
    rule: 'A mirror of / deletes no quota.',
    file: 'src/operations/restore/subtree/compare.ts',
    find: "this.#subtree.root === '/' &&",
    replace: 'false &&',
    tests: ['test/unit/operations/restore/subtree/quotas.test.ts'],
    testTitle: 'keeps a quota',
  },
]
