// Finds the reasons for which only a master of Mesos would not start again, or would come back as another one.
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import { findMesosProblems } from './mesos-problems.ts'
import type { MesosStart } from './mesos-start.ts'
import { collectProblems, type FoundProblems, findLevelDbDamage, type StartProblem } from './problem.ts'

export function findMasterProblems(
  mesosStart: MesosStart,
  { address, masterCount }: { readonly address: string; readonly masterCount: number },
): Promise<readonly StartProblem[]> {
  const { flags, running, blame, isChanged } = mesosStart
  const expectedQuorum = getQuorumSize(masterCount)
  const nextMasterPort = flags.get('advertise_port') ?? flags.get('port') ?? '5050'
  const nextWorkDir = flags.get('work_dir')
  const runningWorkDir = running?.get('work_dir') ?? nextWorkDir
  return collectProblems([
    findMesosProblems(mesosStart, address),
    isChanged('quorum') &&
      Number(flags.get('quorum') ?? expectedQuorum) !== expectedQuorum &&
      blame('quorum', `is ${flags.get('quorum')}, and must be ${expectedQuorum} for this cluster`),
    nextMasterPort !== '5050' &&
      ['port', 'advertise_port'].some(isChanged) &&
      blame(flags.has('advertise_port') ? 'advertise_port' : 'port', `is ${nextMasterPort}, and DC/OS needs 5050`),
    nextWorkDir !== undefined && findLogProblem(mesosStart, nextWorkDir, runningWorkDir !== nextWorkDir),
  ])
}

/** A master that has lost its log fills it from the others, so that is no problem unless a changed flag is the cause. */
async function findLogProblem(
  { probes, blame }: MesosStart,
  workDir: string,
  isNewWorkDir: boolean,
): Promise<FoundProblems> {
  const replicatedLogFolder = `${workDir}/replicated_log`
  const { files } = await probes.unpack('packFolder', replicatedLogFolder)
  if (files.size === 0) return isNewWorkDir && blame('work_dir', `is now ${workDir}, where there is no replicated log`)
  const damageMessage = findLevelDbDamage(replicatedLogFolder, files)
  return damageMessage !== undefined && { message: damageMessage, suggestion: 'rebuild-log' }
}
