// Reads one SSH configuration file, and notes whether somebody else could have written it.

import { open } from 'node:fs/promises'
import { ignoreMissing, OperationError } from '../../../base/errors.ts'
import { readWithSizeLimit } from '../../../base/files/small-file.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { parseSshConfig, type SshConfigDirective } from '../../../formats/ssh-config.ts'

export interface SshConfigLine extends SshConfigDirective {
  /** `file:line`, for messages. */
  readonly location: string
}

export interface SshConfigFile {
  readonly lines: readonly SshConfigLine[]
  readonly untrusted?: ActionableProblem | undefined
}

const maxFileBytes = 64 * 1024 * 1024
const groupOrWorldWriteBits = 0o022

/** A missing file and a folder are empty, as they are for ssh. @throws OperationError */
export async function readSshConfigFile(configPath: string): Promise<SshConfigFile> {
  await using fileHandle = await ignoreMissing(open(configPath))
  if (!fileHandle) return { lines: [] }
  try {
    // Ask the open file, so that the owner is that of the text which is read.
    const fileStats = await fileHandle.stat()
    if (fileStats.isDirectory()) return { lines: [] }
    const configText = String(await readWithSizeLimit(fileHandle, maxFileBytes))
    const lines = parseSshConfig(configText).map(line => ({ ...line, location: `${configPath}:${line.lineNumber}` }))
    return { lines, untrusted: lines.length > 0 ? findWhyUntrusted(configPath, fileStats) : undefined }
  } catch (cause) {
    throw new OperationError(`${configPath} can't be read`, { cause })
  }
}

function findWhyUntrusted(path: string, { uid, mode }: { uid: number; mode: number }): ActionableProblem | undefined {
  const ownUid = process.geteuid?.() ?? 0
  if (uid !== 0 && uid !== ownUid)
    return {
      message: `${path} belongs to user ${uid}, not to you or root`,
      suggestion: suggest`if you trust what it says, make it yours:  sudo chown ${ownUid} ${path}`,
    }
  if (mode & groupOrWorldWriteBits)
    return {
      message: `others can write ${path}`,
      suggestion: suggest`if you trust what it says, protect it:  chmod go-w ${path}`,
    }
  return undefined
}

/** A line that dcosctl would have to follow, but can't. */
export class SshConfigLineError extends OperationError {
  override name = 'SshConfigLineError'
  readonly suggestion: Suggestion

  constructor({ location }: Pick<SshConfigLine, 'location'>, message: string, suggestion: Suggestion) {
    super(`${location}: ${message}`)
    this.suggestion = suggestion
  }
}
