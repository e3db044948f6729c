// Adds the dead members of CockroachDB to the check of its copies. The metrics of living members don't show them.

import { suggest } from '../../base/text/suggestion.ts'
import { buildRetireCommand } from '../../cluster/dcos/iam-members.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import {
  describeDeadMember,
  failsDcosCheck,
  fetchIamMembership,
  findLivingMember,
} from '../../cluster/discovery/components/iam-members.ts'
import { failVerdict } from '../../plan/verdict.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

export const withDeadIamMembers = (copiesCheck: HealthCheck): HealthCheck => ({
  ...copiesCheck,
  async ask(dataSource, threshold) {
    const { ctx, inspectMasters } = dataSource
    const finding = await copiesCheck.ask(dataSource, threshold)
    const serving = (await inspectMasters()).filter(one => 'value' in one && typeof one.value.iamRanges === 'number')
    const { members, isWhole } = await fetchIamMembership(
      ctx,
      serving.map(({ node }) => node),
    )
    const dead = members.filter(member => member.state === 'dead' || failsDcosCheck(member))
    if (dead.length === 0) return finding
    const observed = [finding.observed, ...dead.map(describeDeadMember)].join('; ')
    if (!finding.passed) return { ...finding, observed }
    const named = failVerdict(observed, 'no dead member')
    const ids = dead.flatMap(({ id, state }) => (state === 'dead' ? [id] : []))
    if (ids.length === 0)
      return { ...named, severity: 'note', suggestion: 'nothing clears the report of a dead member' }
    const master = ctx.file.masters.find(({ name }) => name === serving[0]?.node)
    const via = isWhole && master && findLivingMember(members, master.address)
    const suggestion = via
      ? suggest`retire it:  ${buildSudoExecCommand([master.name], buildRetireCommand(ids, via))}`
      : suggest`bring every master back first:  dcosctl status`
    return { ...named, severity: 'warning', suggestion }
  },
})
