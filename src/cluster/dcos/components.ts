// Finds out which optional components a master and the bootstrap host have.

import { OperationError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import type { ComponentAbsentFromBackup } from '../../plan/facts/facts.ts'

export const detectOptionalMasterComponentsScript = readScript(import.meta, 'scripts/optional-components.sh')

type Omission = Omit<ComponentAbsentFromBackup, 'what'>

export interface OptionalMasterComponents {
  readonly metronome: boolean
  /** True if the IAM database can be backed up, or else the reason why not. */
  readonly iam: true | Omission
  readonly etcd: true | Omission
}

/**
 * Parses which of Metronome, IAM and etcd can be backed up on a master.
 * @throws OperationError if the output is incomplete
 */
export function parseMasterComponents(scriptOutput: string): OptionalMasterComponents {
  const isReportedAsYes = (key: string): boolean => {
    const answer = new RegExp(`^${key}=(yes|no)$`, 'm').exec(scriptOutput)?.[1]
    if (answer === undefined) throw new OperationError(`the script that looks what a master has did not say ${key}`)
    return answer === 'yes'
  }
  const checkCopyable = (component: 'iam' | 'etcd', backupProgramName: string): true | Omission => {
    if (isReportedAsYes(`${component}-program`)) return true
    return isReportedAsYes(`${component}-data`)
      ? { why: `its data is on the masters, but there is no ${backupProgramName} to copy it` }
      : { why: `this cluster has none (there is no ${backupProgramName})`, kind: 'not-needed' }
  }
  return {
    metronome: isReportedAsYes('metronome'),
    iam: checkCopyable('iam', 'iam-database-backup'),
    etcd: checkCopyable('etcd', 'dcos-etcdctl'),
  }
}

export const inspectGenconfScript = readScript(import.meta, 'scripts/inspect-genconf.sh')

export interface GenconfInfo {
  readonly isGenconfFolder: boolean
  readonly serveFolderBytes: number
}

export const parseGenconfInfo = (scriptOutput: string): GenconfInfo => ({
  isGenconfFolder: /^genconf=yes$/m.test(scriptOutput),
  serveFolderBytes: Number(/^serve=(\d+)$/m.exec(scriptOutput)?.[1] ?? 0),
})
