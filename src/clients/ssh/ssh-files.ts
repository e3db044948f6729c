// Reads each SSH file (config, known_hosts, keys) only once, however many nodes there are.
import { homedir, userInfo } from 'node:os'
import { ignoreMissing } from '../../base/errors.ts'
import { readSmallFile } from '../../base/files/small-file.ts'
import { readSshConfigFile, type SshConfigFile } from './config/config-file.ts'
import { globPaths } from './config/glob.ts'
import { expandTilde, readSshIdentity, type SshIdentity } from './identities.ts'
import { type KnownHostKey, parseKnownHosts } from './known-hosts.ts'
import { type RevokedKeys, readRevokedKeys } from './revoked-keys.ts'

/** A cache of SSH files. Failed reads are not cached. */
export interface SshFileCache {
  /** Returns the file's text, or '' if it does not exist. */
  text(path: string): Promise<string>
  knownKeys(knownHostsFile: string): Promise<readonly KnownHostKey[]>
  revokedKeys(file: string): Promise<RevokedKeys>
  readIdentity(keyFile: string): Promise<SshIdentity>
  readConfig(configPath: string): Promise<SshConfigFile>
  glob(globPattern: string): Promise<readonly string[]>
  /** Returns our own user name from the password database. */
  localUser(): string
}

export function createSshFileCache(): SshFileCache {
  let cachedLocalUserName: string | undefined
  return {
    text: memoize(readIfThere),
    knownKeys: memoize(async hostsFile => parseKnownHosts(await readIfThere(expandTilde(hostsFile)), hostsFile)),
    revokedKeys: memoize(readRevokedKeys),
    readIdentity: memoize(readSshIdentity),
    readConfig: memoize(readSshConfigFile),
    glob: memoize(globPaths),
    localUser: () => (cachedLocalUserName ??= userInfo().username),
  }
}

function memoize<T>(readUncached: (path: string) => Promise<T>): (path: string) => Promise<T> {
  const readPromiseByPath = new Map<string, Promise<T>>()
  return path => {
    const cachedRead = readPromiseByPath.get(path)
    if (cachedRead) return cachedRead
    const pendingRead = readUncached(path)
    readPromiseByPath.set(path, pendingRead)
    pendingRead.catch(() => readPromiseByPath.delete(path))
    return pendingRead
  }
}

/** This size limit is enough for the known_hosts of a hundred thousand hosts. */
const maxFileBytes = 64 * 1024 * 1024

/**
 * Returns '' if the file does not exist. Any other error is thrown, because a half-read file could hide a @revoked
 * line.
 */
const readIfThere = async (path: string): Promise<string> =>
  (await ignoreMissing(readSmallFile(path.replaceAll('%d', homedir()), maxFileBytes))) ?? ''
