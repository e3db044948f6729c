// Digests tell the same as a comparison of the znodes themselves.
import { expect, test } from 'vitest'
import { countChangedZnodes, forEachChangedZnode } from '../../../../src/formats/zookeeper/changed-znodes.ts'
import { createZnodeHasher, fingerprintTree } from '../../../../src/formats/zookeeper/znode-digest.ts'
import fc from '../../../utils/fast-check.ts'
import { stateOf, whole } from './small-state.ts'

const rule = { isWanted: (key: string) => key !== '/ignored', statFields: ['mzxid'] } as const

const paths = fc
  .array(fc.constantFrom('a', 'b', 'a-b', 'z'), { minLength: 1, maxLength: 3 })
  .map(names => `/${names.join('/')}`)
const contents = fc.dictionary(paths, fc.constantFrom('', 'x', 'acl'), { maxKeys: 12 })

test('each change is counted once, and the examples are the first paths', async () => {
  await fc.assert(
    fc.property(contents, contents, async (before, after) => {
      const [olds, news] = [whole(before), whole(after)]
      const tally = (keys: string[]) => ({ count: keys.length, examples: keys.sort().slice(0, 3) })

      expect(await countChangedZnodes(await stateOf(before), await stateOf(after), rule)).toEqual({
        created: tally([...news.keys()].filter(key => !olds.has(key))),
        modified: tally([...news.keys()].filter(key => olds.has(key) && olds.get(key) !== news.get(key))),
        deleted: tally([...olds.keys()].filter(key => !news.has(key))),
      })
    }),
    { numRuns: 60 },
  )
})

test('trees have the same fingerprint only if their wanted znodes are the same', async () => {
  const fingerprintOf = async (content: Record<string, string>) => fingerprintTree(await stateOf(content), rule)
  const others = [{ '/a': 'y', '/b': 'x' }, { '/a': 'x' }, { '/a': 'x', '/c': 'y' }, { '/a': 'x', '/b': '' }]

  const original = await fingerprintOf({ '/a': 'x', '/b': 'y' })

  expect(await fingerprintOf({ '/a': 'x', '/b': 'y', '/ignored': 'z' })).toBe(original)
  expect(new Set([original, ...(await Promise.all(others.map(fingerprintOf)))]).size).toBe(5)
})

test('a digest covers the data, the ACL and the chosen fields of the stat', async () => {
  const [[key, znode] = []] = await Array.fromAsync((await stateOf({})).znodes())
  const hashZnode = createZnodeHasher(rule)
  const digestWith = (changes: object) => key !== undefined && znode && hashZnode(key, { ...znode, ...changes })
  const changes = [{}, { data: null }, { data: Buffer.from('x') }, { acl: [] }, { mzxid: 2n }]

  expect(new Set(changes.map(digestWith)).size).toBe(changes.length)
  expect(digestWith({ pzxid: 2n })).toBe(digestWith({}))
})

test('a change has the size of both sides, which a diff may have to hold', async () => {
  const sizes: number[] = []
  const [before, after] = [await stateOf({ '/a': 'x'.repeat(1000) }), await stateOf({ '/a': 'y' })]

  await forEachChangedZnode(before, after, rule, (_kind, _key, dataBytes) => sizes.push(dataBytes))

  expect(sizes).toEqual([1001])
})
