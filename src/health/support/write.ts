// Collects the support files, lists them for the operator, and writes the archive.
import { join } from 'node:path'
import { Encrypter } from 'age-encryption'
import { because, refused, wrongUsage } from '../../base/errors.ts'
import { writeWhole } from '../../base/files/whole-file.ts'
import { toStderr } from '../../base/text/terminal.ts'
import { askPerson } from '../../cli/ask-person.ts'
import type { World } from '../../cluster/context/world.ts'
import { contentsText, packed } from './archive.ts'
import { collectSupport, type Period } from './collect.ts'
import { knownSecrets } from './known-secrets.ts'

/**
 * Writes the support archive and returns its path.
 * @throws DcosctlError REFUSED if the operator cancels, USAGE if it can't be written
 */
export async function writeSupport(
  world: World,
  period: Period,
  folder: string,
  recipients: readonly string[] = [],
): Promise<{ readonly file: string }> {
  const { file } = world
  const readers = recipients.length > 0 ? recipients : file.encryption === 'none' ? [] : (file.encryption ?? [])
  refuseStrange(readers)
  const files = await collectSupport(world, period, await knownSecrets(file, process.env))
  const now = new Date()
  const name = `dcosctl-support-${file.cluster.name}-${now.toISOString().slice(0, 19).replaceAll(':', '')}Z`
  const { ending, bytes } = await packed(files, name, readers, now)
  const path = join(folder, name + ending)
  toStderr(`${contentsText(files)}\n\n`)
  if (readers.length === 0)
    toStderr('Whoever gets this archive can read it. To encrypt it for somebody:  --recipient age1…\n')
  if (process.stdin.isTTY && process.stderr.isTTY) {
    const answer = await askPerson(`Press Enter to write ${path}, or Ctrl-C to stop: `)
    if (answer === undefined) throw refused('You stopped before the archive was written.')
  }
  try {
    await writeWhole(path, bytes, 0o600)
  } catch (error) {
    throw wrongUsage(`The archive can't be written: ${because(error)}.`)
  }
  return { file: path }
}

/**
 * Validates the age recipients before anything is collected.
 * @throws DcosctlError USAGE
 */
function refuseStrange(recipients: readonly string[]): void {
  for (const recipient of recipients) {
    try {
      new Encrypter().addRecipient(recipient)
    } catch {
      throw wrongUsage(
        `${recipient} is not an age recipient.`,
        'it begins with age1; see that of a key:  age-keygen -y FILE',
      )
    }
  }
}
