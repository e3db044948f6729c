// Guards of stores that hosts share, or that have a company's rules.
import type { Mutation } from '../mutation.ts'

export const storeMutations: readonly Mutation[] = [
  {
    name: 'stores/first-signature-stays',
    rule: 'Signing leaves a good signature by another key in its file.',
    file: 'src/backup/sign/sign-backup.ts',
    find: 'isSigned ? sshKeyFingerprint(ownKey.key.publicKey) : undefined',
    replace: 'undefined',
    tests: ['test/unit/backup/sign/two-hosts.test.ts'],
    testTitle: 'a second signature changes none',
  },
  {
    name: 'stores/further-is-checked',
    rule: 'A further signature counts only if a trusted key made it for this manifest.',
    file: 'src/store/signed.ts',
    find: "if (further.by === 'trusted') return further",
    replace: "if (further.by !== 'nobody') return further",
    tests: ['test/unit/backup/sign/two-hosts.test.ts'],
    testTitle: 'a further signature counts only',
  },
  {
    name: 'stores/copy-needs-trust',
    rule: 'A further signature by an unknown key does not get a backup copied.',
    file: 'src/store/copy-backup.ts',
    find: "further.some(({ by }) => by === 'trusted')",
    replace: 'further.length > 0',
    tests: ['test/unit/backup/sign/two-hosts.test.ts'],
    testTitle: 'a further signature counts only',
  },
  {
    name: 'stores/every-lost-manifest',
    rule: "Prune keeps each of this host's backups that lost its manifest while it was the newest.",
    file: 'src/cluster/discovery/store/newest-backup.ts',
    find: ', ...(record?.lostBefore ?? [])]',
    replace: ']',
    tests: ['test/unit/backup/prune/in-doubt.test.ts'],
  },
]
