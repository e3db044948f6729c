// Checks a node after its upgrade: version, packages, Mesos, and DC/OS' own checks.
import { checkRunnerScript, failedChecks, hasChecks } from '../dcos/check-runner.ts'
import { asRootOn, restartOn, units } from '../dcos/units.ts'
import { askNode } from '../discovery/node.ts'
import type { Ask } from './checker.ts'

const checksTimeoutMs = 120_000

export const nodeIsWell: Ask<'node-is-well'> = async ({ node, role, version, packages }, { hosts }) => {
  const wanted = `DC/OS ${version}, services running, DC/OS' own checks passing`
  const said = await askNode({ hosts }, node)
  const wrong: string[] = []
  if (said.brokenSwap) wrong.push(`a package installation was interrupted (${said.brokenSwap})`)
  if (said.version !== version) wrong.push(`it runs ${said.version ?? 'an unknown version'}`)
  else if (packages !== undefined && said.packages !== packages) wrong.push('it lacks the new configuration')
  const unit = role === 'master' ? 'mesosMaster' : 'agent'
  let passed = 'checks pass'
  const isDown = ![units[unit], units.publicAgent].some(each => said.activeUnits.includes(each))
  if (isDown) wrong.push(`${units[unit]} is not running`)
  if (wrong.length === 0) {
    const host = await hosts.host(node)
    const ran = await host.run(checkRunnerScript, {
      purpose: "running DC/OS' checks",
      as: 'root',
      timeoutMs: checksTimeoutMs,
    })
    wrong.push(...failedChecks(ran.stdout))
    if (!hasChecks(ran.stdout)) passed = 'this release has no checks of its own'
  }
  // The script of an abandoned upgrade may have changed the version since the plan was made. Waiting won't fix that.
  const hasOtherVersion = said.version !== undefined && said.version !== version && !said.brokenSwap
  const remedy = isDown
    ? restartOn(node, unit)
    : hasOtherVersion
      ? `the plan no longer fits ${node}; end this run, and start a new one:  dcosctl run abandon --reason '…'`
      : `look for the reason:  ${asRootOn([node], 'journalctl -n 30 -b -p warning')}`
  return wrong.length === 0
    ? { well: true, saw: `DC/OS ${version}, ${passed}`, wanted }
    : { well: false, saw: wrong.join('; '), wanted, remedy }
}
