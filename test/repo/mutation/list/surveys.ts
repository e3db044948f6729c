// Guards of the answers and the session that planning shares.
import type { Mutation } from '../mutation.ts'

const tests = ['test/unit/cluster/discovery/survey.test.ts']
const sessions = 'src/cluster/discovery/zookeeper/zookeeper-session.ts'

export const surveyMutations: readonly Mutation[] = [
  {
    name: 'survey/comparison',
    rule: 'The comparison of members asks each of them again.',
    file: 'src/cluster/discovery/zookeeper/compare-members.ts',
    find: '{ ...ctx, survey: undefined }',
    replace: 'ctx',
    tests,
  },
  {
    name: 'survey/members-at-path',
    rule: 'A restore by path notices members that disagree about that path, although their counts are the same.',
    file: 'src/cluster/discovery/zookeeper/compare-members.ts',
    find: '{ ...counts, ...served }',
    replace: 'counts',
    tests: ['test/unit/operations/restore/subtree/restore-subtree.test.ts'],
  },
  {
    name: 'survey/after-waiting',
    rule: 'A backup that has waited for another run does not plan with answers from before.',
    file: 'src/runs/backup-command/when-not-busy.ts',
    find: 'survey?.clear()',
    replace: '',
    tests,
  },
  {
    name: 'survey/lease',
    rule: 'A lock takes over no session whose lease is running out.',
    file: sessions,
    find: 'timeoutMs * (2 / 3)',
    replace: '0',
    tests,
  },
  {
    name: 'survey/diverged',
    rule: 'A lock takes over no session on a member with other data.',
    file: sessions,
    find: '!isKnownDiverged(ctx, state.serverName) &&',
    replace: '',
    tests,
  },
  {
    name: 'survey/lagging-source',
    rule: 'No backup is copied from a member that lacks acknowledged writes.',
    file: 'src/backup/objects/choose-zookeeper-member.ts',
    find: '(isLagging && usable.find(isCurrent)) || best',
    replace: 'best',
    tests: ['test/unit/backup/lagging-member.test.ts'],
  },
]
