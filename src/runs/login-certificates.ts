// Says when the SSH certificate with which this process has logged in ends too early, or has ended.
import { describeCertificateEnd, hasExpired, renewCertificateAdvice } from '../clients/ssh/certificates.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { estimateRollingSeconds, listRollingParts } from '../plan/estimate.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import type { PauseDiagnosis } from './reports/loose-ends.ts'

/** For a plan without an estimate, such as a restore. */
const guessedSeconds = 15 * 60

const listCertificates = ({ hosts }: ClusterContext) => [...(hosts.logins?.certificates.values() ?? [])]

/** @param consequence goes on from the time at which a certificate ends */
export const warnOfCertificateEnd = (ctx: ClusterContext, neededUntilMs: number, consequence: string): string[] =>
  listCertificates(ctx)
    .filter(({ endMs }) => endMs < neededUntilMs)
    .map(certificate => `The ${describeCertificateEnd(certificate)}, ${consequence}.`)

export function warnOfCertificateEndInRun(ctx: ClusterContext, plan: DcosPlan): readonly string[] {
  if (listCertificates(ctx).length === 0 || getRunbookTraits(plan).isBackup) return []
  const seconds = listRollingParts(plan).reduce((sum, part) => {
    const estimate = plan.estimates?.find(({ of }) => of === part.id)
    return sum + (estimate ? estimateRollingSeconds(part, estimate) : 0)
  }, 0)
  const windowEndMs = plan.until === undefined ? Number.POSITIVE_INFINITY : Date.parse(plan.until)
  const endMs = Math.min(Date.now() + (seconds || guessedSeconds) * 1000, windowEndMs)
  return warnOfCertificateEnd(
    ctx,
    endMs,
    'and this run may last longer. Renew it in time, or the run stops at its next login',
  )
}

/** It goes by earlier logins, since an agent may forget a certificate when it expires. */
export function diagnoseExpiredCertificate(ctx: ClusterContext): PauseDiagnosis | undefined {
  const expired = ctx.hosts.logins?.refusedBy.size ? listCertificates(ctx).find(hasExpired) : undefined
  return expired && { lines: [`The ${describeCertificateEnd(expired)}.`], suggestions: [renewCertificateAdvice] }
}
