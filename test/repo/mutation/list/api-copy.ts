// Guards that keep a copy through ZooKeeper's API from claiming more than it has proven.
import type { Mutation } from '../mutation.ts'

const copier = 'src/clients/zookeeper/walk/copy-with-watch.ts'
const tests = ['test/unit/clients/zookeeper/walk/copy-with-watch.test.ts']
const testsOfLimits = ['test/unit/clients/zookeeper/batch/multi-read.test.ts']

export const apiCopyMutations: readonly Mutation[] = [
  {
    name: 'api-copy/changed-after-cut',
    rule: 'A znode that changed between the cut and its read is unproven.',
    file: copier,
    find: 'isAclUnchanged && !this.#changeLog.changesByPath.has(path)',
    replace: 'isAclUnchanged',
    tests,
    testTitle: 'between the cut and the last read',
  },
  {
    name: 'api-copy/acl-after-cut',
    rule: 'An ACL that may have been set after the cut is not taken.',
    file: copier,
    find: 'isAclUnchanged && !this.#changeLog.changesByPath.has(path)',
    replace: '!this.#changeLog.changesByPath.has(path)',
    tests,
    testTitle: 'between the cut and the last read',
  },
  {
    name: 'api-copy/acl-without-event',
    rule: 'The last pass finds ACLs that were set during the copy.',
    file: 'src/clients/zookeeper/walk/find-changed.ts',
    find: 'liveZnodeStat.aversion === copiedZnode.aversion',
    replace: 'true',
    tests,
    testTitle: 'which fires no event',
  },
  {
    name: 'api-copy/acl-of-other-znode',
    rule: 'An ACL is stored only with the data of the same znode.',
    file: 'src/clients/zookeeper/walk/walk.ts',
    find: 'if (!haveSameAcl(statWithAcl, statWithData)) { zxids.changed(path) //',
    replace: 'if (false) {\n          //',
    tests,
    testTitle: 'between the reads of its ACL and its data',
  },
  {
    name: 'api-copy/hidden-child',
    rule: 'A child that fired no event is found by the count in its parent.',
    file: copier,
    find: 'miscountedPaths.filter(path => !parentsOfMissed.has(path))',
    replace: '[]',
    tests,
    testTitle: 'an unreadable znode is created',
  },
  {
    name: 'api-copy/masked-digest',
    rule: 'A masked digest is never stored as an ACL.',
    file: 'src/clients/zookeeper/walk/znode-copy.ts',
    find: 'if (hasMaskedAclPasswordDigest(znode.acl))',
    replace: 'if (false)',
    tests,
    testTitle: 'masks the digest',
  },
  {
    name: 'api-copy/default-limit',
    rule: 'No multiRead has more znodes than a server takes by default.',
    file: copier,
    find: 'maxZnodesAtOnce: defaultMultiReadLimits.maxZnodes - 1',
    replace: 'maxZnodesAtOnce: defaultMultiReadLimits.maxZnodes',
    tests: testsOfLimits,
    testTitle: 'no request is refused',
  },
  {
    name: 'api-copy/refused-read',
    rule: 'The znodes of a refused multiRead are read again.',
    file: 'src/clients/zookeeper/batch/multi-read.ts',
    find: 'if (error === zookeeperErrorCodes.badArguments) return onTooLarge()',
    replace: '',
    tests: testsOfLimits,
    testTitle: 'a restore compares',
  },
]
