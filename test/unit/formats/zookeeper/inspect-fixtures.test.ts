// Every real directory gives the tree that ZooKeeper made of it; every damaged one gives what can be had, never a wrong tree.
// @module-tag slow

import { expect, test } from 'vitest'
import { type RebuildTreeOptions, rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { makeFolderWithBadLengthAndStrayLog, makeHeaderlessFolder, undamagedTree } from './altered-fixtures.ts'
import { damagedNames, fixture, truth, verdicts, wholeNames } from './fixtures.ts'
import { printed } from './printed.ts'

const look = (name: string, options?: RebuildTreeOptions) => lookAt(fixture(name), options)

async function lookAt(path: string, options?: RebuildTreeOptions) {
  const inspection = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(path), options)
  const [first = '', ...znodes] = await printed(inspection, 300_000)
  return { inspection, summary: JSON.parse(first), znodes }
}

test.each(wholeNames)('%s: the tree, its stats, ACLs and sessions are those that ZooKeeper restored', async name => {
  const { summary, znodes } = await look(name)
  const { summary: wanted, znodes: wantedZnodes } = truth(`${name}.expected.jsonl.gz`)
  expect(summary.claim).toBe('exact')
  const { zxid, znodes: count, dataBytes, ephemerals } = wanted
  expect(summary).toMatchObject({ zxid, znodes: count, dataBytes, ephemerals })
  expect(
    new Map(summary.sessions.map((session: { id: string; timeoutMs: number }) => [session.id, session.timeoutMs])),
  ).toEqual(new Map(wanted.sessions.map(session => [session.id, session.timeoutMs])))
  expect(znodes).toEqual(wantedZnodes)
})

test('by the rules of 3.6 and later, a fuzzy 3.4 snapshot gives the pzxid that the live servers had', async () => {
  const { znodes } = await look('3.4.14-fuzzy-pzxid', { rules: '3.6' })
  expect(znodes).toEqual(truth('3.4.14-fuzzy-pzxid.expected-by-3.8.0.jsonl.gz').znodes)
})

test('a snapshot with an impossible length is passed over, and a stray log that is not needed does no harm', async () => {
  const { summary, znodes } = await lookAt(makeFolderWithBadLengthAndStrayLog())
  const wanted = truth(undamagedTree)
  expect(summary).toMatchObject({ claim: 'exact', zxid: wanted.summary.zxid })
  expect(summary.notes).toMatchObject([{ file: expect.stringContaining('snapshot.20000024f') }])
  expect(znodes).toEqual(wanted.znodes)
})

test('files of the format before ZooKeeper 3.0 are refused, with what to do', async () => {
  const { inspection, summary, znodes } = await lookAt(makeHeaderlessFolder())
  expect(inspection).toMatchObject({ claim: 'none', reason: expect.stringContaining('before 3.0') })
  expect(summary).toMatchObject({ claim: 'none', znodes: 0 })
  expect(znodes).toEqual([])
})

test('a verdict stands beside every damaged directory', () => {
  expect(verdicts.map(({ name }) => name).sort()).toEqual([...damagedNames].sort())
})

test.each(verdicts.map(verdict => [verdict.name, verdict] as const))(
  '%s: gives what is recoverable',
  async (name, verdict) => {
    const { summary, znodes } = await look(name)
    const all = verdict.recoverable.startsWith('all')
    const torn = verdict.recoverable === 'up to the record before the torn one'
    expect(summary.claim).toBe(all || torn ? 'exact' : 'up-to-damage')
    const file = verdict.upToDamageFile ?? verdict.expectedFile ?? `${verdict.sameAs}.expected.jsonl.gz`
    const wanted = truth(file)
    expect(summary.zxid).toBe(verdict.lastZxidBeforeDamage ?? wanted.summary.zxid)
    expect(znodes).toEqual(wanted.znodes)
    if (verdict.zookeeperYieldsFile) expect(znodes).not.toEqual(truth(verdict.zookeeperYieldsFile).znodes)
    if (!all) expect(summary.notes).not.toEqual([])
  },
)
