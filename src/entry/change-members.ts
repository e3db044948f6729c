// Runs `node add`, `node remove` and `node replace`.

import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { type MembershipRequest, planMembershipChange } from '../operations/members/membership/plan.ts'
import { type PlanRunFlags, planAndRun, type RunCommand } from '../runs/plan-and-run.ts'
import type { RunOutcomeJson } from '../runs/reports/format-run.ts'
import type { PlanJson } from '../runs/reports/plan-json.ts'

export const changeMembership = (
  runContext: RunCommand,
  flags: MembershipRequest & PlanRunFlags & ConfigFlag,
): Promise<PlanJson | RunOutcomeJson> =>
  planAndRun(
    runContext,
    flags,
    (ctx, request) => planMembershipChange(ctx, request),
    async ctx => void (await ensureSigningKey(ctx, runContext.printNote)),
  )
