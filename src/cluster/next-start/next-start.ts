// Reads how a node's services will start next, and finds every reason against it that can be known beforehand.

import { OperationError } from '../../base/errors.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { formatScriptFailureReason } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { type AgentCheckpoints, readAgentCheckpoints } from '../../formats/mesos/checkpoints.ts'
import type { NodeName } from '../../plan/types.ts'
import { formatRepairLogsCommand } from '../../store/restorable.ts'
import { agentSettingsFiles } from '../dcos/agent-settings.ts'
import { dcosInstallDir } from '../dcos/install-script.ts'
import { buildSudoExecCommand, dcosUnits } from '../dcos/units.ts'
import type { AgentStart } from './agent-identity.ts'
import { findInvalidFlags } from './mesos-problems.ts'
import { resolveMesosStart } from './mesos-start.ts'
import { HostProbes } from './probes.ts'
import type { StartProblem } from './problem.ts'
import { findUnitStartProblems } from './unit-problems.ts'
import { mesosUnitNames, type NodeUnits, parseUnitStarts, type Setting, unitStartsScript } from './units.ts'

export interface NextStart extends NodeUnits {
  readonly reinstalls: boolean
  /** On a master, there are no checkpoints to read. */
  readonly mesos: AgentStart
}

/**
 * Returns undefined if Mesos does not run on the node: a restart then takes nothing from it.
 * @param reinstalls true if /opt/mesosphere is replaced before that start
 */
export async function readNextStart(host: Pick<Host, 'run'>, reinstalls: boolean): Promise<NextStart | undefined> {
  const result = await host.run(unitStartsScript, {
    purpose: 'reading its units',
    runAs: 'root',
    timeoutMs: 60_000,
    maxOutputBytes: 64 * 1024 * 1024,
  })
  if (result.exit !== 0) throw new OperationError(formatScriptFailureReason(result))
  const nodeUnits = parseUnitStarts(result.stdout, (name, envVar) => !(reinstalls && isLostOnReinstall(name, envVar)))
  if (!nodeUnits) throw new OperationError('systemd does not say how it starts the services')
  const unit = nodeUnits.units.find(({ name }) => mesosUnitNames.includes(name))
  if (!unit) return undefined
  const probes = new HostProbes(host)
  const start = await resolveMesosStart(
    unit.name === dcosUnits.mesosMaster ? 'master' : 'agent',
    unit,
    probes,
    reinstalls,
  )
  let checkpoints: Promise<AgentCheckpoints> | undefined
  const readCheckpoints = (): Promise<AgentCheckpoints> => {
    checkpoints ??= probes.unpack('packCheckpoints', `${start.flags.get('work_dir')}/meta`).then(readAgentCheckpoints)
    return checkpoints
  }
  const willMeasureDisks =
    unit.commands.some(({ program }) => program.endsWith('/make_disk_resources.py')) &&
    !nodeUnits.hasEnvironmentFile(agentSettingsFiles.resources)
  return { ...nodeUnits, reinstalls, mesos: { ...start, readCheckpoints, measuresDisks: willMeasureDisks } }
}

/**
 * True for a part of an agent's identity that somebody set by hand below /opt/mesosphere. There, DC/OS itself sets only
 * ports and `public_ip:true` (dcos/dcos gen/dcos-config.yaml).
 */
const isLostOnReinstall = (variableName: string, { file: environmentFile = '', value }: Setting): boolean =>
  environmentFile.startsWith(`${dcosInstallDir}/`) &&
  value !== 'public_ip:true' &&
  (/^MESOS_(ATTRIBUTES|HOSTNAME|PORT|DOMAIN|ADVERTISE_\w+)$/.test(variableName) ||
    (variableName === 'MESOS_RESOURCES' && environmentFile.endsWith('-extras')))

export interface UnitProblem extends StartProblem {
  readonly unitName: string
}

/** Returns the problems of all units, and those that `findMesosProblems` finds once the flags of Mesos are valid. */
export async function findStartProblems(
  { units, reinstalls, mesos }: NextStart,
  findMesosProblems: () => Promise<readonly StartProblem[]>,
): Promise<readonly UnitProblem[]> {
  const invalidFlagProblems = findInvalidFlags(mesos)
  const [mesosProblems, ...unitProblems] = await Promise.all([
    invalidFlagProblems.length > 0 ? invalidFlagProblems : findMesosProblems(),
    ...units.map(unit => findUnitStartProblems(mesos.probes, unit, reinstalls)),
  ])
  // The flags of a unit that is masked or lacks a file are wrong only for that reason.
  const isMesosUnitBroken = mesos.unit.get('LoadState') !== 'loaded' || mesos.unit.missingFiles.length > 0
  const allProblems = [
    ...units.flatMap(({ name }, index) => (unitProblems[index] ?? []).map(problem => ({ ...problem, unitName: name }))),
    ...(isMesosUnitBroken ? [] : mesosProblems).map(mesosProblem => ({ ...mesosProblem, unitName: mesos.unit.name })),
  ]
  return [...new Map(allProblems.map(problem => [`${problem.unitName} ${problem.message}`, problem])).values()]
}

export function suggestStartFix(node: NodeName, { unitName, suggestion }: UnitProblem): Suggestion {
  if (suggestion === 'free-space') return suggest`see what fills the disk:  dcosctl disk ${node}`
  if (suggestion === 'rebuild-log')
    return suggest`end this run, and rebuild it from the other masters:  ${formatRepairLogsCommand(node)}`
  if (suggestion && 'fileToEdit' in suggestion)
    return suggest`on ${node}, correct it:  sudo vi ${suggestion.fileToEdit}`
  const { words: advice, command } = suggestion ?? {
    words: 'see how it is started',
    command: shell`systemctl cat ${unitName}`,
  }
  return suggest`${advice}:  ${buildSudoExecCommand([node], command)}`
}
