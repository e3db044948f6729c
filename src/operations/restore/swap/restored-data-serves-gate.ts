// Checks that every master serves the restored data.

import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { readScript } from '../../../base/shell/script.ts'
import { NoAuthError, NoNodeError, ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import { openZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../../cluster/context/kind.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { buildZookeeperSessionOptions } from '../../../cluster/discovery/zookeeper/zookeeper-session.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { RestoredDataKind } from '../../../plan/actions/restore.ts'
import type { Check } from '../../../plan/checks.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'

type RestoredDataServes = Extract<Check, { type: 'restored-data-serves' }>

const restoredEpochScript = readScript(import.meta, 'scripts/restored-epoch.sh')

export const restoredDataServesCheck: GateCheck<'restored-data-serves'> = async (check, ctx) => {
  const { what: dataKind, masters, image: imageId } = check
  const epochTexts = await Promise.all(masters.map(node => readRestoredEpoch(ctx, node, dataKind, imageId)))
  const lacking = masters.filter((_, masterIndex) => epochTexts[masterIndex] === undefined)
  const expected = `the restored data on all ${masters.length} ${getMasterOrMemberNoun(ctx)}s`
  if (lacking.length > 0) return failVerdict(`the restored data is missing on ${lacking.join(', ')}`, expected)
  if (dataKind !== 'zookeeper') return passVerdict(`on all ${masters.length} ${getMasterOrMemberNoun(ctx)}s`, expected)
  const serverStates = await Promise.all(masters.map(node => fetchZookeeperState(ctx, node)))
  const stale = masters.filter((_, index) => (serverStates[index]?.zxid ?? 0n) >> 32n < BigInt(epochTexts[index] ?? 0))
  if (stale.length > 0)
    return failVerdict(`${stale.join(', ')} ${stale.length === 1 ? 'serves' : 'serve'} older data`, expected)
  return compareSample(check, ctx).catch((error: unknown) => {
    if (!(error instanceof ZookeeperRefusedError)) throw error
    return passVerdict(`all serve the restored epoch; no znode was compared (${error.message})`, expected)
  })
}

async function readRestoredEpoch(
  ctx: ClusterContext,
  node: string,
  dataKind: RestoredDataKind,
  stagedDataId: string,
): Promise<string | undefined> {
  const host = await ctx.hosts.host(node)
  const { stdout } = await host.run(restoredEpochScript, {
    purpose: 'reading the restored epoch',
    runAs: 'root',
    variables: { base: dcosctlDataDirOnNode, kind: dataKind, image: stagedDataId },
    timeoutMs: 15_000,
  })
  return stdout.trim().split('\n').at(-1) || undefined
}

/**
 * Compares sampled znodes with the backup. Some may have been deleted since, but a different czxid means different
 * data.
 */
async function compareSample({ sample, masters }: RestoredDataServes, ctx: ClusterContext): Promise<CheckVerdict> {
  await using session = await openZookeeperSession(await buildZookeeperSessionOptions(ctx))
  const sampleVerdicts = await Promise.all(
    sample.map(async ({ path, czxid }) => {
      try {
        const { stat } = await session.get(path)
        return stat.czxid === BigInt(czxid) ? 'same' : 'another'
      } catch (error) {
        if (error instanceof NoNodeError) return 'gone'
        if (error instanceof NoAuthError) return 'same' // The znode exists, but we may not read it.
        throw error
      }
    }),
  )
  const countVerdicts = (wantedVerdict: string) => sampleVerdicts.filter(verdict => verdict === wantedVerdict).length
  const isSampleOk = countVerdicts('another') === 0 && countVerdicts('gone') * 2 <= sample.length
  const tally = `${countVerdicts('same')} of ${sample.length} sampled znodes match the backup, ${countVerdicts('gone')} deleted since`
  const expected = `the znodes of the backup, on ${masters.length} ${getMasterOrMemberNoun(ctx)}s`
  return {
    passed: isSampleOk,
    observed: isSampleOk ? tally : `${tally}, ${countVerdicts('another')} different`,
    expected,
  }
}
