// Notes on an agent when the operator's command began there, to tell which tasks it has ended.

import { z } from 'zod'
import { errorMessage } from '../../base/errors.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { StepContext } from '../../engine/ports.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from './cluster-context.ts'
import { readNodeNote, writeNodeNote } from './node-note.ts'

const subject = 'command'

/** Takes the agent's clock, as its tasks do. Never fails, since the command may be what frees the disk. */
export async function noteCommandStart(ctx: ClusterContext, node: NodeName, { run, log }: StepContext): Promise<void> {
  try {
    const options = { runAs: 'login', timeoutMs: 30_000 } as const
    const clock = await runScriptOrThrow(await ctx.hosts.host(node), 'reading its clock', 'date +%s', options)
    await writeNodeNote(ctx, { node, subject, run }, z.int().positive().parse(Number(clock)))
  } catch (error) {
    log(`the start of the command was not noted: ${errorMessage(error)}`, 'warning')
  }
}

/** Returns seconds since 1970. */
export const readCommandStart = async (
  ctx: ClusterContext,
  node: NodeName,
  run: string | undefined,
): Promise<number | undefined> =>
  z
    .number()
    .optional()
    .parse(await readNodeNote(ctx, { node, subject, run }))
