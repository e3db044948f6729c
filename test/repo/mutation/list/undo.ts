// Guards of restores that must not guess, and of their way back.
import type { Mutation } from '../mutation.ts'

const restore = 'src/operations/restore'
const undoTest = 'test/unit/sweep/undo-restore.test.ts'
const itemsTest = 'test/unit/operations/restore/applications/listed-items.test.ts'

const undo = (name: string, rule: string, file: string, find: string, replace: string, test = undoTest): Mutation => ({
  name: `undo/${name}`,
  rule,
  file,
  find,
  replace,
  tests: [test],
})
const planUndo = `${restore}/zookeeper/plan-undo.ts`

export const undoMutations: readonly Mutation[] = [
  undo(
    'lost-logs',
    'A kept copy without its logs is not intact.',
    `${restore}/zookeeper/kept-data.ts`,
    "fuzzEnd: 'at rest'",
    'fuzzEnd: 0n',
  ),
  undo('members', 'No rollback after the members have changed.', planUndo, 'if (then !== now)', 'if (false)'),
  undo('version', 'No rollback after an upgrade of DC/OS.', planUndo, 'if (version !== oldVersion)', 'if (false)'),
  undo('settled', 'No rollback within a swap.', planUndo, '({ hasGuardUnit }) => hasGuardUnit', '() => false'),
  undo('unread', 'A copy that was not fetched is not a lost one.', planUndo, 'if (unread) {', 'if (false) {'),
  undo(
    'pinned',
    'Only the kept data of the plan is restored.',
    `${restore}/zookeeper/stage-zookeeper-data.ts`,
    'copy.sha256 === source.sha256',
    'true',
  ),
  undo(
    'try-start',
    'A start is tried before any server stops.',
    `${restore}/swap/scripts/try-start.sh`,
    'systemctl start "$guard" 2>/dev/null ||',
    ': ||',
  ),
  undo(
    'unknown-items',
    'A znode that is not understood counts as a loss.',
    `${restore}/applications/listed-items.ts`,
    'unknown.push(path)',
    '',
    itemsTest,
  ),
  undo(
    'bytes',
    'Binary data is compared as bytes.',
    `${restore}/applications/znodes.ts`,
    "data?.toString('latin1')",
    'data?.toString()',
    itemsTest,
  ),
  undo(
    'newer-application',
    "Without the servers' files, an application that the backup lacks is still found.",
    `${restore}/applications/read-znodes.ts`,
    "!needsLogin && answers.every(({ status }) => status === 'rejected')",
    '!needsLogin',
    'test/unit/sweep/whole-restore.test.ts',
  ),
]
