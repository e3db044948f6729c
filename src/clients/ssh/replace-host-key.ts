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
  const name = formatKnownHostsName(host, port)
  const fresh = formatKnownHostsLine(host, port, key)
  const without = (line: string, path: string): readonly string[] => {
    const [old] = findKnownHostKeys(parseKnownHosts(line, path), host, port)
    if (old?.marker !== 'none') return [line]
    const names = old.hosts.split(',')
    const others = names.filter(each => each.toLowerCase() !== name && !each.startsWith('|'))
    if (others.length === 0) return []
    // A wildcard pattern must stay for other hosts, so exclude this host with `!`.
    const rest = others.some(each => /[*?]/.test(each)) ? [...others, `!${name}`] : others
    return [line.replace(old.hosts, () => rest.join(','))]
  }
  try {
    for (const each of oldIn) {
      const path = await realpath(expandTilde(each))
      const lines = (await readFile(path, 'utf8')).split('\n')
      await writeFileAtomically(
        path,
        lines.flatMap(line => without(line, path)).join('\n'),
        (await stat(path)).mode & 0o777,
      )
    }
    const before = await readFile(expandTilde(file), 'utf8').catch(() => '')
    await appendFile(expandTilde(file), /(^|\n)$/.test(before) ? fresh : `\n${fresh}`, { mode: 0o600, flush: true })
  } catch (cause) {
    throw new OperationError(`the key can't be saved in ${file}`, { cause })
  }
}
