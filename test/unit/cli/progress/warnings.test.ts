// What a run says when it ends a block early, as on a resume.
import { expect, test } from 'vitest'
import { findWarning } from '../../../../src/cli/progress/warnings.ts'
import { reopenAgentHandler } from '../../../../src/operations/nodes/drain-agent.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

test('an agent whose instances were being moved is not said to have been started again', async () => {
  const fake = fakeContext()
  const action = { type: 'reopen-agent', node: 'a3', id: fake.agent('a3').id } as const

  const result = await reopenAgentHandler.perform(action, fake.ctx, stepContextOf())

  expect(findWarning({ event: 'brought-back', part: 'agents/a3/empty', at: '', ...result })).toBe(
    'emptying it was interrupted, and a3 is active',
  )
})
