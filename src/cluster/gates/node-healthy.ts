// Checks a node after its upgrade: version, packages, Mesos, and DC/OS' own checks.
import { shell, suggest } from '../../base/text/suggestion.ts'
import { hasDcosCheckRunner, parseFailedDcosChecks, runDcosChecksScript } from '../dcos/check-runner.ts'
import { buildSudoExecCommand, dcosUnits, suggestUnitRestart } from '../dcos/units.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

const checksTimeoutMs = 120_000

export const nodeHealthyCheck: GateCheck<'node-is-well'> = async (
  { node, role, version, packages },
  { hosts, cache },
) => {
  const wanted = `DC/OS ${version}, services running, DC/OS' own checks passing`
  const answer = await fetchNodeStatus({ hosts, cache }, node)
  const wrong: string[] = []
  if (answer.brokenSwap) wrong.push(`a package installation was interrupted (${answer.brokenSwap})`)
  if (answer.version !== version) wrong.push(`it runs ${answer.version ?? 'an unknown version'}`)
  else if (packages !== undefined && answer.packages !== packages) wrong.push('it lacks the new configuration')
  const unit = role === 'master' ? 'mesosMaster' : 'agent'
  let passed = 'checks pass'
  const isDown = ![dcosUnits[unit], dcosUnits.publicAgent].some(each => answer.activeUnits.includes(each))
  if (isDown) wrong.push(`${dcosUnits[unit]} is not running`)
  if (wrong.length === 0) {
    const host = await hosts.host(node)
    const ran = await host.run(runDcosChecksScript, {
      purpose: "running DC/OS' checks",
      as: 'root',
      timeoutMs: checksTimeoutMs,
    })
    wrong.push(...parseFailedDcosChecks(ran.stdout))
    if (!hasDcosCheckRunner(ran.stdout)) passed = 'this release has no checks of its own'
  }
  // The script of an abandoned upgrade may have changed the version since the plan was made. Waiting won't fix that.
  const hasOtherVersion = answer.version !== undefined && answer.version !== version && !answer.brokenSwap
  const remedy = isDown
    ? suggestUnitRestart(node, unit)
    : hasOtherVersion
      ? suggest`the plan no longer fits ${node}; end this run, and start a new one:  dcosctl run abandon --reason '…'`
      : suggest`look for the reason:  ${buildSudoExecCommand([node], shell`journalctl -n 30 -b -p warning`)}`
  return wrong.length === 0
    ? { well: true, saw: `DC/OS ${version}, ${passed}`, wanted }
    : { well: false, saw: wrong.join('; '), wanted, remedy }
}
