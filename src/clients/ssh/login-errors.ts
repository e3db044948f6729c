// Explains why a server has refused a login, and names a way that works.

import type { ProblemWithSuggestions } from '../../base/findings.ts'
import { prefixSuggestion, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { explainRefusedCertificate, hasExpired, renewCertificateAdvice } from './certificates.ts'
import { LoginRefusedError } from './errors.ts'
import { getSshKeyType } from './known-hosts.ts'
import type { LoginRecord } from './login.ts'
import { buildSshTestCommand, describeStateBeforeLogin, describeTarget, type SshTarget } from './target.ts'

/** @param hasHungUp true if the server ended the login because of too many refused keys */
export function loginRefusedError(target: SshTarget, loginRecord: LoginRecord, hasHungUp = false): LoginRefusedError {
  // The message continues a sentence that begins with the server's name.
  const { message, suggestions } =
    explainOtherMethod(target, loginRecord) ?? explainRefusedKeys(target, loginRecord, hasHungUp)
  return new LoginRefusedError(target.name, {
    what: `${describeTarget(target)} ${message}`,
    state: describeStateBeforeLogin(target, 'login'),
    next: suggestions,
  })
}

function explainOtherMethod(
  target: SshTarget,
  { isKeyAccepted, nextMethods }: LoginRecord,
): ProblemWithSuggestions | undefined {
  const { name: nodeName, user } = target
  if (nextMethods.includes('publickey')) {
    if (!isKeyAccepted) return undefined
    const secondKeySuggestions = ['name both keys in ssh.identities, or load them into the agent']
    return { message: `accepts your key for ${user}, but also wants a second key`, suggestions: secondKeySuggestions }
  }
  // The names come from the server, and the message goes into the debug log.
  const wantedAuthMethodsText =
    nextMethods
      .filter(authMethodName => /^[\w@.-]{1,64}$/.test(authMethodName))
      .slice(0, 9)
      .join(' or ') || 'another method'
  const keyVerdictPhrase = isKeyAccepted ? `accepts your key for ${user}, but also` : `takes no key for ${user}, but`
  const enablePubkeyHintPrefix = isKeyAccepted ? '' : '`PubkeyAuthentication yes` and '
  return {
    message: `${keyVerdictPhrase} wants ${wantedAuthMethodsText}, which dcosctl can't give`,
    suggestions: [
      `have a key alone allowed for one user on ${nodeName}: ${enablePubkeyHintPrefix}\`AuthenticationMethods publickey\` under \`Match User\` in its sshd_config`,
      ...suggestSharedSsh(target),
    ],
  }
}

function explainRefusedKeys(
  target: SshTarget,
  loginRecord: LoginRecord,
  hasServerHungUp: boolean,
): ProblemWithSuggestions {
  const { name, user, certificates } = target
  const offered = [...loginRecord.offeredCertificates]
  const notOffered = certificates.filter(({ base64 }) => !offered.some(other => other.base64 === base64))
  const attemptsText = [
    ...new Set(offered.map(certificate => explainRefusedCertificate(certificate, user))),
    ...loginRecord.attemptDescriptions,
    ...(hasServerHungUp ? [] : notOffered.map(({ place }) => `there is no usable key for the certificate in ${place}`)),
  ].join('; ')
  const sshTestHint = suggest`find a user and key that work, then set ssh.user and ssh.identities:  ${buildSshTestCommand(target)}`
  const certificateHints = offered.map(certificate =>
    hasExpired(certificate)
      ? renewCertificateAdvice
      : `get a certificate that ${name} accepts for ${user}; the log of its sshd says why it refuses this one`,
  )
  if (hasServerHungUp)
    return {
      message: `hung up after ${loginRecord.refusedKeyCount + 1} keys for ${user} (its MaxAuthTries): ${attemptsText}`,
      suggestions: [prefixSuggestion('offer the right key first: ', sshTestHint), ...new Set(certificateHints)],
    }
  // Adding the bare key to authorized_keys would bypass the site's certificate authority.
  const keySuggestions =
    offered.length + certificates.length > 0 ? [...new Set(certificateHints)] : suggestAuthorizedKey(target)
  return {
    message: `accepts none of your keys for ${user}: ${attemptsText || 'there was no key to offer'}`,
    suggestions: [...keySuggestions, keySuggestions.length > 0 ? prefixSuggestion('or ', sshTestHint) : sshTestHint],
  }
}

/** On a jump host, dcosctl needs only tunnels. A connection of the real ssh can carry them, however that logged in. */
function suggestSharedSsh({ isJumpHost, alias, port, user }: SshTarget): readonly Suggestion[] {
  if (!isJumpHost) return []
  const controlSocketPath = shell`~/.ssh/jump.sock`
  const quotedJumpHostAlias = shell`${alias}`
  return [
    suggest`or log in there with ssh:  ssh -fNM -S ${controlSocketPath} -p ${port} -l ${user} ${quotedJumpHostAlias}`,
    `and give the nodes this line in ~/.ssh/config, in place of their jump host: \`ProxyCommand ssh -S ${controlSocketPath} -W %h:%p ${quotedJumpHostAlias}\``,
  ]
}

/** Suggests a command that adds our key to authorized_keys, as ssh-copy-id would. */
function suggestAuthorizedKey({ name, user, identities }: SshTarget): readonly Suggestion[] {
  const publicKeyBase64 = identities.find(({ key }) => key)?.publicKey
  if (publicKeyBase64 === undefined || !/^[a-z_][\w-]*$/i.test(user)) return []
  return [
    suggest`on ${name}, accept the key again:  echo ${`${getSshKeyType(publicKeyBase64)} ${publicKeyBase64}`} >>~${user}/.ssh/authorized_keys`,
  ]
}
