// Which transactions of a log are one deletion, and which deletion is chosen.
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { DeletedSubtrees } from '../../../../../src/backup/diff/deleted-subtrees.ts'
import { findDeletions } from '../../../../../src/formats/zookeeper/deletions.ts'
import { chooseDeletion } from '../../../../../src/operations/restore/undelete/choose-deletion.ts'
import {
  describeUndoneDeletion,
  isUndoneWhole,
} from '../../../../../src/operations/restore/undelete/describe-deletion.ts'
import { getNoteText } from '../../../../../src/plan/notes.ts'
import { aclVector, buffer, int, logFile, string } from '../../../formats/zookeeper/write-files.ts'

const toCreate = (path: string, isEphemeral: boolean) =>
  Buffer.concat([string(path), buffer(null), aclVector([]), Buffer.from([Number(isEphemeral)]), int(1)])

const recordByVerb = {
  opens: () => ({ type: -10, body: int(30_000) }),
  creates: (path: string) => ({ type: 1, body: toCreate(path, false) }),
  locks: (path: string) => ({ type: 1, body: toCreate(path, true) }),
  deletes: (path: string) => ({ type: 2, body: string(path) }),
}

/** Each line is `SECOND SESSION VERB PATH`. Their zxids count up from 101. */
async function findIn(...lines: readonly string[]) {
  const records = lines.map((line, index) => {
    const [second, session = '', verb, path = ''] = line.split(' ')
    const record = recordByVerb[verb as keyof typeof recordByVerb](path)
    return { ...record, session: BigInt(session), zxid: BigInt(101 + index), time: Number(second) * 1000 }
  })
  const files = { names: ['log.65'], open: () => Readable.from([logFile(records, 64)]) }
  return findDeletions(files, [{ file: 'log.65', zxid: 101n }], '/app')
}

test('a deletion is of one session, and ends at a gap of more than 30 s', async () => {
  const { deletions } = await findIn(
    '0 1 deletes /app/a/x',
    '1 2 deletes /app/b/x',
    '30 1 deletes /app/a/y',
    '31 1 deletes /application',
    '61 1 deletes /app/a/z',
  )

  expect(deletions).toMatchObject([
    { session: 1n, znodeCount: 2, commonPath: '/app/a', firstZxid: 101n, lastZxid: 103n },
    { session: 2n, znodeCount: 1 },
    { session: 1n, znodeCount: 1, firstZxid: 105n },
  ])
})

test('the release of a lock is no deletion', async () => {
  expect((await findIn('0 1 locks /app/lock', '1 1 deletes /app/lock')).deletions).toEqual([])
})

test.each([
  ['the last one that removed the path', ['0 1 deletes /app', '1 2 creates /app', '2 3 deletes /app'], undefined, 3n],
  ['one that took all children', ['0 1 deletes /app/a', '0 1 deletes /app/b'], undefined, 1n],
  ['one after which a child was created', ['0 1 deletes /app/a', '1 2 creates /app/b'], 102n, 1n],
  ['none if an older child is still there', ['0 1 deletes /app/a'], 7n, undefined],
  [
    'none that left a child to a later one',
    ['0 1 deletes /app/a', '1 2 creates /app/c', '2 3 deletes /app/b'],
    102n,
    undefined,
  ],
  ['none that took only grandchildren', ['0 1 deletes /app/a/x'], undefined, undefined],
])('chosen is %s', async (_, lines, oldestLiveCzxid, session) => {
  expect(chooseDeletion((await findIn(...lines)).deletions, oldestLiveCzxid)?.session).toBe(session)
})

test.each([
  [['0 1 deletes /app/a', '1 1 deletes /app'], false],
  [['0 1 opens', '1 1 deletes /app'], true],
  [['0 2 creates /other', '31 1 deletes /app'], true],
])('of %j, the logs show the beginning: %s', async (lines, isKnown) => {
  const history = await findIn(...lines)
  const undone = { path: '/app', deletion: history.deletions[0], history, znodes: { unknownPaths: [] } }

  expect(isUndoneWhole(undone, '/app')).toBe(isKnown)
  expect(describeUndoneDeletion(undone).map(getNoteText).join().includes('may have begun earlier')).toBe(!isKnown)
})

test.each([
  ['/solr /solr/a /solr/b', '/solr'],
  ['/solr/configs/a /solr/configs/a/x /solr/configs/a/y /solr/queue/q1', '/solr/configs/a'],
  ['/solr/configs/a /solr/configs/b /solr/configs/c /solr/queue/q1', '/solr/configs'],
])('where %s are gone, `backup diff` offers to undelete %s', (paths, place) => {
  const deleted = new DeletedSubtrees()
  for (const path of paths.split(' ')) deleted.add(path)

  expect([...deleted.findPlaces()]).toEqual([['/solr', place]])
})
