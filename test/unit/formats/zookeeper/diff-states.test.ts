// What differs between two states: exactly what was changed, so that the differences applied to one give the other.

import { expect, test } from 'vitest'
import { diffDataTrees, type ZnodeDifference } from '../../../../src/formats/zookeeper/diff-states.ts'
import fc from '../../../utils/fast-check.ts'
import { type Content, stateOf, whole } from './small-state.ts'

async function differences(before: Content, after: Content): Promise<readonly ZnodeDifference[]> {
  const found: ZnodeDifference[] = []
  for await (const one of diffDataTrees(await stateOf(before), await stateOf(after))) found.push(one)
  return found
}

const said = (found: readonly ZnodeDifference[]) =>
  found.filter(({ change }) => change !== 'stat').map(({ change, path }) => `${change} ${path}`)

test('a state does not differ from itself', async () => {
  const content = { '/a': 'x', '/a/b': 'acl', '/é': '', '/z/y': 'ephemeral' }
  expect(await differences(content, content)).toEqual([])
})

test('what was created, deleted, set or given another ACL is named, in the order of paths', async () => {
  const found = await differences(
    { '/a': 'x', '/a/gone': '1', '/b': 'same', '/c': 'acl', '/e': 'x' },
    { '/a': 'y', '/b': 'same', '/b/new': '2', '/c': 'acl, and data', '/e': 'ephemeral' },
  )

  expect(said(found)).toEqual(['data /a', 'deleted /a/gone', 'created /b/new', 'data /c', 'data /e'])
  expect(found.filter(({ ephemeral }) => ephemeral).map(({ path }) => path)).toEqual(['/e'])
  expect(found.filter(({ change }) => change === 'stat').map(({ path }) => path)).toEqual(['/b'])
})

const paths = fc
  .array(fc.constantFrom('a', 'b', 'a-b', 'é', 'z'), { minLength: 1, maxLength: 3 })
  .map(names => `/${names.join('/')}`)
const contents = fc.dictionary(paths, fc.constantFrom('', 'x', 'y', 'acl', 'acl2'), { maxKeys: 12 })

test('the differences applied to one state give the other', async () => {
  await fc.assert(
    fc.property(contents, contents, async (before, after) => {
      const [olds, news] = [whole(before), whole(after)]
      const found = await differences(before, after)
      const applied = new Map(olds)
      for (const { path, change } of found) {
        const key = path === '/' ? '' : path
        if (change === 'deleted') applied.delete(key)
        else applied.set(key, news.get(key) ?? 'not there')
      }

      expect(new Map([...applied].sort())).toEqual(new Map([...news].sort()))
      const same = [...olds].filter(([key, data]) => news.get(key) === data).map(([key]) => key || '/')
      expect(found.filter(({ path, change }) => same.includes(path) && change !== 'stat')).toEqual([])
    }),
    { numRuns: 60 },
  )
})
