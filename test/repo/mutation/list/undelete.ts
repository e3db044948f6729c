// Guards of `restore --undelete`, and of what keeps a restore or a deletion from losing more.
import type { Mutation } from '../mutation.ts'

const source = 'src/operations/restore'
const tests = 'test/unit/operations/restore/undelete'

export const undeleteMutations: readonly Mutation[] = [
  {
    name: 'undelete/no-guess',
    rule: 'No deletion is chosen that has left the path a lasting child.',
    file: `${source}/undelete/choose-deletion.ts`,
    find: 'other !== deletion && tookSurvivor(other)',
    replace: 'false',
    tests: [`${tests}/choose-deletion.test.ts`],
  },
  {
    name: 'undelete/only-its-znodes',
    rule: 'An undelete changes no parent that exists.',
    file: `${source}/subtree/compare.ts`,
    find: "this.#rule.mode === 'merge' || wanted.isOnlyParent",
    replace: "this.#rule.mode === 'merge'",
    tests: [`${tests}/undelete.test.ts`],
    testTitle: 'with overwrite',
  },
  {
    name: 'undelete/same-znodes',
    rule: 'A resume restores the znodes of the plan, or none.',
    file: `${source}/undelete/read-deleted.ts`,
    find: 'copy.sha256 === query.sha256',
    replace: 'true',
    tests: [`${tests}/undelete.test.ts`],
    testTitle: 'reads another member',
  },
  {
    name: 'undelete/merge-lacks-writes',
    rule: 'A merge of a state after which the deleted path was written needs its acceptances.',
    file: `${source}/undelete/search-logs.ts`,
    find: '&& deletion.lastWriteZxid <= stateZxid',
    replace: '',
    tests: [`${tests}/undelete.test.ts`],
    testTitle: 'need no acceptance',
  },
  {
    name: 'way-back/further-backup',
    rule: 'A resume backs up what was written during the pause, before it replaces that.',
    file: `${source}/subtree/restore-subtree.ts`,
    find: 'newestReplacedZxid > savedZxid',
    replace: 'false',
    tests: ['test/unit/operations/restore/way-back.test.ts'],
    testTitle: 'that is resumed',
  },
  {
    name: 'way-back/deleted-apps',
    rule: 'A run that deletes apps keeps their definitions.',
    file: `${source}/save-apps.ts`,
    find: 'ids.length === 0 ||',
    replace: 'true ||',
    tests: ['test/unit/operations/restore/save-apps.test.ts'],
  },
  {
    name: 'way-back/all-instances',
    rule: 'A restore that ends all instances of a service needs an acceptance.',
    file: `${source}/schedulers/restarts.ts`,
    find: 'if (losesAll(fate))',
    replace: 'if (false)',
    tests: ['test/unit/operations/restore/schedulers/restarts.test.ts'],
  },
  {
    name: 'way-back/no-eternal-lease',
    rule: 'A server without TTLs gets no lease that never ends.',
    file: `${source}/subtree/ttls.ts`,
    find: '!neededParents.has(path)',
    replace: 'false',
    tests: ['test/unit/operations/restore/subtree/ttls.test.ts'],
  },
]
