// The registry of a real master whose agent lost its disk: no host name is left of the old id.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseRegistry } from '../../../../src/clients/mesos/registry.ts'

const recorded = (name: string) =>
  parseRegistry(
    JSON.parse(
      readFileSync(new URL(`../../../fixtures/mesos/recorded/agent_reimaged/${name}.json`, import.meta.url), 'utf8'),
    ),
  )
const oldId = '7494002d-2ba8-4457-aaa4-389b7925e892-S2'

test('an agent that registered again without its disk is there twice: by its new id, and as unreachable', () => {
  const { agents, unreachable, gone } = recorded('registered_anew')

  expect(agents.filter(({ hostname }) => hostname === '10.77.0.22')).toEqual([
    { id: 'f151af1f-51d1-4e67-b654-a6966c95e301-S0', hostname: '10.77.0.22' },
  ])
  expect(unreachable).toEqual([{ id: oldId, since: expect.stringMatching(/^2026-12-17T07:01:\d\d/) }])
  expect(gone).toEqual([])
})

test('marked gone, it is no longer unreachable', () => {
  const { agents, unreachable, gone } = recorded('old_one_marked_gone')

  expect(agents).toHaveLength(3)
  expect(unreachable).toEqual([])
  expect(gone.map(({ id }) => id)).toEqual([oldId])
})
