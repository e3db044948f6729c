// Finds out which optional components a master and the bootstrap host have.

import { OperationError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { componentNotInstalledReason } from '../../plan/facts/omissions.ts'

export const detectOptionalMasterComponentsScript = readScript(import.meta, 'scripts/optional-components.sh')

export interface OptionalMasterComponents {
  readonly metronome: boolean
  /** True if the IAM database can be backed up, or else the reason why not. */
  readonly iam: true | string
  readonly etcd: true | string
}

/**
 * Parses which of Metronome, IAM and etcd can be backed up on a master.
 * @throws OperationError if the output is incomplete
 */
export function parseMasterComponents(scriptOutput: string): OptionalMasterComponents {
  const isPresent = (key: string): boolean => {
    const yesOrNo = new RegExp(`^${key}=(yes|no)$`, 'm').exec(scriptOutput)?.[1]
    if (yesOrNo === undefined) throw new OperationError(`the script that looks what a master has did not say ${key}`)
    return yesOrNo === 'yes'
  }
  const checkCopyable = (component: 'iam' | 'etcd', backupProgram: string): true | string => {
    if (isPresent(`${component}-program`)) return true
    return isPresent(`${component}-data`)
      ? `its data is on the masters, but there is no ${backupProgram} to copy it`
      : `${componentNotInstalledReason} (there is no ${backupProgram})`
  }
  return {
    metronome: isPresent('metronome'),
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
