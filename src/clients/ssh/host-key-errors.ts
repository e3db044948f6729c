// Explains why a server's host key is not accepted, and what to do about it.

import { errorMessage } from '../../base/errors.ts'
import { prefixSuggestion, type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import {
  HostKeyChangedError,
  type HostKeyToTrust,
  HostKeyUnknownError,
  type NodeError,
  showHostKeysCommand,
} from './errors.ts'
import { expandTilde } from './identities.ts'
import { formatKnownHostsName, getSshKeyType, type KnownHostKey, verifyHostKey } from './known-hosts.ts'
import { describeStateBeforeLogin, describeTarget, type SshTarget } from './target.ts'

/** Returns the error for a key that known_hosts does not confirm, or undefined if it does. */
export function findHostKeyError(target: SshTarget, offeredKeyBytes: Buffer): NodeError | undefined {
  const keyDescription = `${getSshKeyType(offeredKeyBytes.toString('base64'))} ${sshKeyFingerprint(offeredKeyBytes)}`
  const revocationError = findRevocationError(target, offeredKeyBytes, keyDescription)
  if (revocationError) return revocationError

  const hostKeyVerdict = verifyHostKey(target.known, offeredKeyBytes)
  const stateBeforeLogin = describeStateBeforeLogin(target, 'host key')
  switch (hostKeyVerdict.kind) {
    case 'known':
      return undefined
    case 'unknown': {
      const hostKeyToTrust = { ...target.knownAs, key: offeredKeyBytes, file: target.knownHostsFile, oldIn: [] }
      const certAuthorityEntry = target.known.find(({ marker }) => marker === 'cert-authority')
      if (certAuthorityEntry)
        return new HostKeyUnknownError(target.name, hostKeyToTrust, {
          what: `${certAuthorityEntry.where} trusts ${describeTarget(target)} by @cert-authority, which dcosctl does not support; it shows ${keyDescription}`,
          next: trustKey(target, offeredKeyBytes),
        })
      return new HostKeyUnknownError(target.name, hostKeyToTrust, {
        what: `no key of ${describeTarget(target)} is in ${target.knownHostsFile}; it shows ${keyDescription}`,
        state: stateBeforeLogin,
        next: trustKey(target, offeredKeyBytes),
      })
    }
    case 'changed':
      return hostKeyChangedError(
        target,
        `it shows ${keyDescription}, known ${hostKeyVerdict.knownKeys.length === 1 ? 'is' : 'are'} ${listKeys(hostKeyVerdict.knownKeys)}`,
        offeredKeyBytes,
      )
    case 'revoked':
      return keyRevokedError(target, keyDescription, hostKeyVerdict.revokingEntry.where)
  }
}

const keyRevokedError = (target: SshTarget, keyDescription: string, revokedIn: string): NodeError =>
  new HostKeyChangedError(target.name, {
    what: `${describeTarget(target)} shows ${keyDescription}, which ${revokedIn} revokes`,
    state: describeStateBeforeLogin(target, 'host key'),
    next: [`first find out which machine answers at ${formatKnownHostsName(target.host, target.port)}`],
  })

/** Follows `RevokedHostKeys`. */
function findRevocationError(target: SshTarget, offeredKey: Buffer, keyDescription: string): NodeError | undefined {
  const { revokedKeys } = target
  if (!revokedKeys) return undefined
  try {
    return revokedKeys.has(offeredKey) ? keyRevokedError(target, keyDescription, revokedKeys.file) : undefined
  } catch (error) {
    return new HostKeyChangedError(target.name, {
      what: `can't tell whether ${revokedKeys.file} revokes the key of ${describeTarget(target)}: ${errorMessage(error)}`,
      state: describeStateBeforeLogin(target, 'host key'),
      next: [`correct that, or RevokedHostKeys in ${target.configFile}`],
    })
  }
}

export function noSuchKeyTypeError(target: SshTarget): HostKeyChangedError {
  return hostKeyChangedError(target, `it has no key of a type we know: ${listKeys(target.known)}`)
}

function hostKeyChangedError(target: SshTarget, keyMismatchText: string, offeredKey?: Buffer): HostKeyChangedError {
  const { name } = target
  const { host, port } = target.knownAs
  const oldIn = [
    ...new Set(target.known.filter(({ marker }) => marker === 'none').map(({ where }) => where.replace(/:\d+$/, ''))),
  ]
  const [file = target.knownHostsFile] = oldIn
  const [nothingRanText, ...configNotes] = describeStateBeforeLogin(target, 'host key')
  const errorDetails = {
    what: `the host key of ${describeTarget(target)} changed: ${keyMismatchText}`,
    state: [`It may be another machine, a reinstalled one, or an attack. ${nothingRanText}`, ...configNotes],
    next: [
      ...(offeredKey
        ? [suggest`if the node was reinstalled, compare its key and replace it:  dcosctl node trust ${name}`]
        : []),
      // `node trust` needs a node name, which a jump host never has, and no host has before `init`.
      ...(offeredKey && name !== target.host
        ? []
        : suggestRemovingHostKey(name, { host, port, file }).map((suggestion, suggestionIndex) =>
            offeredKey && suggestionIndex === 0 ? prefixSuggestion('or ', suggestion) : suggestion,
          )),
    ],
  }
  return new HostKeyChangedError(name, errorDetails, offeredKey && { host, port, key: offeredKey, file, oldIn })
}

export const suggestRemovingHostKey = (
  nodeName: string,
  { host, port, file }: Pick<HostKeyToTrust, 'host' | 'port' | 'file'>,
): readonly Suggestion[] => [
  suggest`on ${nodeName}, read its keys:  ${showHostKeysCommand}`,
  suggest`if they have changed, remove the old one and try again:  ssh-keygen -R ${formatKnownHostsName(host, port)} -f ${expandTilde(file)}`,
]

function listKeys(knownKeys: readonly KnownHostKey[]): string {
  return [
    ...new Set(
      knownKeys.map(({ type, key, where: at }) => `${type} ${sshKeyFingerprint(Buffer.from(key, 'base64'))} (${at})`),
    ),
  ].join(', ')
}

function trustKey({ name, knownAs: { host, port }, knownHostsFile }: SshTarget, key: Buffer): readonly Suggestion[] {
  const base64Key = key.toString('base64')
  const knownHostsLine = `${formatKnownHostsName(host, port)} ${getSshKeyType(base64Key)} ${base64Key}`
  return [
    suggest`on ${name}, compare that with its own keys:  ${showHostKeysCommand}`,
    suggest`then, if it is one of them, trust it:  echo ${knownHostsLine} >>${expandTilde(knownHostsFile)}`,
  ]
}
