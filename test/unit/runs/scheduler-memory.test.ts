// A master does not stop while a scheduler's memory is the only copy of its apps or jobs.

import { expect, test } from 'vitest'
import { toStoredSuggestion } from '../../../src/base/text/suggestion.ts'
import { checkSchedulersAreStored, findUnstoredJobs } from '../../../src/runs/rollout/scheduler-memory.ts'
import { listMarathonZnodes } from '../../utils/fake-session.ts'
import { fakeContext } from '../../utils/fake-world.ts'

function ask(listZnodes: (stored: readonly string[]) => readonly string[], apps?: []) {
  const fake = fakeContext({ masters: 1 })
  if (apps) fake.marathon.apps = apps
  fake.node('m1').listZnodes = () => ['/marathon/leader', ...listZnodes(listMarathonZnodes(fake.marathon.apps))]
  return checkSchedulersAreStored(fake.ctx, new AbortController().signal)
}

test.concurrent.for(['', '/apps', '/group', '/instance', '/framework-id'])(
  'the loss of /marathon/state%s holds a master up',
  async part => {
    const lost = `/marathon/state${part}`
    const [verdict] = await ask(stored => stored.filter(path => !path.startsWith(`${lost}/`)))

    expect(verdict).toMatchObject({
      passed: false,
      observed: expect.stringContaining('Marathon has /web only in its memory'),
    })
    expect(toStoredSuggestion(verdict?.suggestion ?? '')).toContain(`--only path:${lost} --undelete`)
  },
)

test('nothing holds it up if all is stored, or if Marathon has forgotten its apps too', async () => {
  expect(await ask(stored => stored)).toEqual([])
  expect(await ask(() => [], [])).toEqual([])
})

test('a change that is being stored is no loss', async () => {
  const storedAtMs = performance.now() + 900

  expect(await ask(stored => (performance.now() < storedAtMs ? [] : stored))).toEqual([])
})

test('a job without its znode is found', async () => {
  expect(await findUnstoredJobs(async () => ['a.b'], ['a.b', 'c'])).toMatchObject({ ids: ['c'] })
  expect(await findUnstoredJobs(async () => ['a.b'], ['a.b'])).toBeUndefined()
})
