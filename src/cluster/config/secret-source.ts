// Reads a secret from the environment, a file or a command.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { errorMessage, usageError } from '../../base/errors.ts'
import { readValidTextFile } from '../../base/files/text-file.ts'
import { isSighupIgnored } from '../../base/nohup.ts'
import { Secret } from '../../base/secret.ts'
import type { SecretSource } from './schema.ts'

const commandTimeoutMs = 30_000
/** The size limit of a secret file. It matches the limit that Node.js puts on the output of a command. */
const maxSecretBytes = 1024 * 1024

/**
 * Returns the secret without trailing line breaks.
 * @throws DcosctlError USAGE that names the source, never the value
 */
export async function readSecret(label: string, source: SecretSource, environment: NodeJS.ProcessEnv): Promise<Secret> {
  const secretText = (await readFrom(label, source, environment)).replace(/[\r\n]+$/, '')
  if (secretText !== '') return new Secret(secretText)
  throw usageError(`${label} is empty in ${describeSource(source)}.`)
}

async function readFrom(secretLabel: string, source: SecretSource, environment: NodeJS.ProcessEnv): Promise<string> {
  try {
    if ('env' in source) return environment[source.env] ?? ''
    if ('file' in source) return await readValidTextFile(source.file, maxSecretBytes)
    // Child processes of Node don't inherit nohup's ignored SIGHUP, so ignore it again.
    const shellCommand = isSighupIgnored(environment) ? `trap '' HUP; ${source.command}` : source.command
    const { stdout } = await promisify(execFile)('/bin/sh', ['-c', shellCommand], { timeout: commandTimeoutMs })
    return stdout
  } catch (error) {
    const failureReason = 'command' in source ? 'the command failed' : errorMessage(error)
    throw usageError(`${secretLabel} can't be read from ${describeSource(source)}: ${failureReason}.`)
  }
}

const describeSource = (source: SecretSource): string =>
  'env' in source
    ? `the environment variable ${source.env}`
    : 'file' in source
      ? `the file ${source.file}`
      : 'the command of the cluster file'
