// The base class of commands that take services down. If their run pauses, they say why.
import { BaseCommand } from '../cli/base-command.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { PauseDiagnosis } from '../runs/reports/loose-ends.ts'

export abstract class DiagnosingCommand extends BaseCommand {
  async diagnosePause(ctx: ClusterContext): Promise<PauseDiagnosis | undefined> {
    const { diagnosePausedRun } = await import('./causes/diagnose-pause.ts')
    return diagnosePausedRun(ctx)
  }
}
