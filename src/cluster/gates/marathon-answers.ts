// Checks that Marathon has a leader that answers.
import { findMarathonLeader } from '../discovery/marathon.ts'
import type { GateCheck } from './checker.ts'

export const marathonAnswersCheck: GateCheck<'marathon-answers'> = async (_check, ctx) => {
  const { info } = await findMarathonLeader(ctx)
  return {
    well: true,
    saw: `framework ${info.frameworkId ?? 'without an id'} answers`,
    wanted: 'an answer from the Marathon leader',
  }
}
