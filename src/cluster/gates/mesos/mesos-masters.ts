// Checks that the Mesos masters agree on a recovered leader, and that each has recovered the registry's log (VOTING).
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { fetchReportedLeader, hasLostReplicatedLogQuorum } from '../../../clients/mesos/master.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { buildJournalctlCommand, buildNodeLogsCommand, buildSudoExecCommand } from '../../dcos/units.ts'
import {
  describeLostReplicatedLogs,
  findMastersWithLostReplicatedLogs,
  restoreReplicatedLogsSuggestion,
} from '../../discovery/mesos/lost-logs.ts'
import { getMasterHealth } from '../../discovery/mesos/master-health.ts'
import type { GateCheck } from '../checker.ts'
import { checkEveryNode, formatNOfNNodes } from '../every-node.ts'

export const oneMesosLeaderCheck: GateCheck<'one-mesos-leader'> = async ({ masters: masterNames, except }, ctx) => {
  const expected = 'one leader, recovered and known to every master'
  const rows = await Promise.all(
    masterNames
      .filter(name => name !== except)
      .map(async masterName => {
        const mesosClient = createNodeServiceHttpClient(ctx, masterName, 'mesos')
        const [{ state, logMemberCount }, reportedLeader] = await Promise.all([
          getMasterHealth(ctx, masterName),
          fetchReportedLeader(mesosClient),
        ])
        return { name: masterName, state, logMemberCount, reportedLeader }
      }),
  )
  const leaders = rows.filter(({ state }) => state === 'leading')
  const unrecoveredLeaders = rows.filter(({ state }) => state === 'elected-not-recovered')
  const [leader] = leaders
  const suggestion = suggest`see why, in the logs of the masters:  ${buildNodeLogsCommand('mesosMaster')}`
  if (unrecoveredLeaders.length > 0) {
    const notRecoveredText = `${unrecoveredLeaders.map(({ name }) => name).join(' and ')} is elected but has not recovered its registry`
    return failVerdict(notRecoveredText, expected, suggestion)
  }
  const namesAsLeader =
    (name: string) =>
    ({ reportedLeader }: (typeof rows)[number]) =>
      reportedLeader === ctx.nodes.get(name)?.address || reportedLeader === name
  if (!leader && except && rows.every(namesAsLeader(except)))
    return passVerdict(`the others follow ${except}`, expected)
  if (!leader || leaders.length > 1) {
    return failVerdict(leader ? `${leaders.length} leaders` : 'no master is leading', expected, suggestion)
  }
  if (hasLostReplicatedLogQuorum(leader, masterNames.length)) {
    const observed = `${leader.name} leads, but reaches only ${leader.logMemberCount} of ${masterNames.length} replicated logs: it will stop soon`
    return failVerdict(observed, expected, suggest`check the other masters:  dcosctl status`)
  }
  const dissenters = rows.filter(row => !namesAsLeader(leader.name)(row))
  if (dissenters.length > 0) {
    const otherLeaderClaimsText = dissenters
      .map(({ name, reportedLeader }) =>
        reportedLeader ? `${name} still names ${reportedLeader}` : `${name} names no leader`,
      )
      .join(', ')
    return failVerdict(
      `${leader.name} leads, but ${otherLeaderClaimsText}`,
      expected,
      'wait a minute until all masters have noticed the new leader',
    )
  }
  return passVerdict(`${leader.name} leads`, expected)
}

export const registrarRecoveredCheck: GateCheck<'registrar-recovered'> = async ({ masters: masterNames }, ctx) => {
  const expectedText = 'registrar/log/recovered = 1 on every master'
  const mastersWithLostLogs = await findMastersWithLostReplicatedLogs(ctx)
  if (mastersWithLostLogs.some(masterName => masterNames.includes(masterName))) {
    const lostLogsText = `${describeLostReplicatedLogs(mastersWithLostLogs)} (registrar/log/recovered = 0)`
    return failVerdict(lostLogsText, expectedText, restoreReplicatedLogsSuggestion)
  }
  return checkEveryNode(
    masterNames,
    {
      passText: `recovered on ${formatNOfNNodes(masterNames, 'master')}`,
      expected: expectedText,
      suggestion: unrecoveredMaster =>
        suggest`see why, and don't restart other masters:  ${buildSudoExecCommand([unrecoveredMaster], shell`${buildJournalctlCommand('mesosMaster')} -n 20`)}`,
    },
    async masterName => {
      const { recovered } = await getMasterHealth(ctx, masterName)
      return recovered ? undefined : 'has not recovered its registrar log (registrar/log/recovered = 0)'
    },
  )
}
