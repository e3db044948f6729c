// Puts a host's new key into known_hosts, in place of its old ones.
import { appendFile, readFile, realpath, stat } from 'node:fs/promises'
import { OperationError } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import type { HostKeyToTrust } from './errors.ts'
import { expandTilde } from './identities.ts'
import { findKnownHostKeys, formatKnownHostsLine, formatKnownHostsName, parseKnownHosts } from './known-hosts.ts'

/**
 * Replaces a host's keys in known_hosts. Removes the old keys first, so that an interruption leaves the host unknown.
 * Other hosts on the same lines keep their keys.
 * @throws OperationError
 */
export async function replaceHostKey({ host, port, key, file, oldIn }: HostKeyToTrust): Promise<void> {
  const hostName = formatKnownHostsName(host, port)
  const newLine = formatKnownHostsLine(host, port, key)
  const removeHostFromLine = (line: string, path: string): readonly string[] => {
    const [oldEntry] = findKnownHostKeys(parseKnownHosts(line, path), host, port)
    if (oldEntry?.marker !== 'none') return [line]
    const hostPatterns = oldEntry.hosts.split(',')
    const otherNames = hostPatterns.filter(pattern => pattern.toLowerCase() !== hostName && !pattern.startsWith('|'))
    if (otherNames.length === 0) return []
    // A wildcard pattern must stay for other hosts, so exclude this host with `!`.
    const keptNames = otherNames.some(pattern => /[*?]/.test(pattern)) ? [...otherNames, `!${hostName}`] : otherNames
    return [line.replace(oldEntry.hosts, () => keptNames.join(','))]
  }
  try {
    for (const oldFile of oldIn) {
      const oldFilePath = await realpath(expandTilde(oldFile))
      const lines = (await readFile(oldFilePath, 'utf8')).split('\n')
      await writeFileAtomically(
        oldFilePath,
        lines.flatMap(line => removeHostFromLine(line, oldFilePath)).join('\n'),
        (await stat(oldFilePath)).mode & 0o777,
      )
    }
    const before = await readFile(expandTilde(file), 'utf8').catch(() => '')
    await appendFile(expandTilde(file), /(^|\n)$/.test(before) ? newLine : `\n${newLine}`, { mode: 0o600, flush: true })
  } catch (cause) {
    throw new OperationError(`the key can't be saved in ${file}`, { cause })
  }
}
