// Rules about secrets and downloads. Findings never contain values.

import {
  hasTemplatePlaceholder,
  type LintProblem,
  type LintRule,
  type LiveMarathonAndAgents,
  lintEachContainer,
  singleLintProblem,
} from '../rule.ts'
import type { AppOrPodContainer } from '../workload.ts'

const secretName = /(^|_)(SECRET|PASSWORD|PASSWD|PASS|PWD|TOKEN|CREDENTIALS?|API_?KEY|ACCESS_?KEY|PRIVATE_?KEY)(_|$)/i
/** Suffixes of variables that hold no secret: `DB_PASSWORD_FILE` is a path, and `TOKEN_TTL` a duration. */
const nonSecretSuffix = /_(FILE|PATH|URL|URI|TTL|EXPIRY|TIMEOUT|LENGTH|ID|NAME|ENABLED|REQUIRED)$/i
const urlWithPassword = /:\/\/[^/\s:@]*:[^/\s:@]+@/
const isFilledInLater = (envValue: string): boolean => /^(\$\{.*\}|\{\{.*\}\}|\$\w+|%\w+%)$/.test(envValue)

const harmlessValue = /^(true|false|yes|no|\d{1,4}|\/[\w./-]+)$/i

const isSecret = (name: string, text: string | undefined): boolean => {
  if (!text || isFilledInLater(text)) return false
  if (urlWithPassword.test(text)) return true
  return secretName.test(name) && !nonSecretSuffix.test(name) && !harmlessValue.test(text)
}

/** Only DC/OS Enterprise has a secret store, and its Marathon the feature. */
function suggestSafePlace(variableName: string, liveCluster: LiveMarathonAndAgents | undefined): string {
  if (liveCluster?.settings.features.includes('secrets'))
    return `use the secret store: "${variableName}": {"secret": "NAME"}, and "secrets": {"NAME": {"source": "PATH"}}`
  const useFile = 'let the app read it from a file on the agent, in a volume with "mode": "RO"'
  return liveCluster ? useFile : `${useFile}; only DC/OS Enterprise has a secret store`
}

const whySecretLeaks =
  'Everybody who can see the app in Marathon or Mesos can read it, and it is in every backup of their state.'

export const secretInEnvironmentRule: LintRule = {
  id: 'secret-in-environment',
  severity: 'warning',
  why: whySecretLeaks,
  find: ({ containers }, liveCluster) =>
    containers
      .flatMap(({ envVariables }) => envVariables)
      .filter(([name, field]) => isSecret(name, field.text))
      .map(([name, field]) => ({
        field,
        message: urlWithPassword.test(field.text ?? '')
          ? `${name} contains a password.`
          : `${name} looks like a secret in plain text.`,
        suggestion: suggestSafePlace(name, liveCluster),
      })),
}

/** The name must end with the word, unlike `--token-auth-file` or `--password-stdin`. */
const secretOptionName = /(secret|password|passwd|(^|[-._]|require)pass|token|(api|access|secret|private)[-._]?key)$/i
const switchName = /^--?(no|ask|skip|use|with|without|enable|disable|prompt|allow|show|print)-/
/** The shell or a template step fills it in, or it says where the secret is. */
const isReference = (value: string): boolean =>
  /^[-<>|&;]|^\.{1,2}\/|[$`]|^\w+:\/\/|^(env|file):|\.(pem|key|json|txt)$/.test(value) || hasTemplatePlaceholder(value)

/** True if the word has a password, or is an option that the next word gives one. */
function hasSecretArgument(word: string, nextWord = ''): boolean {
  const [login] = urlWithPassword.exec(word) ?? []
  if (login) return !isReference(login.replace(/.*:/, ''))
  const [name = '', value = word.startsWith('-') ? nextWord : ''] = word.split(/=(.*)/s, 2)
  if (!/^[\w.-]{1,100}$/.test(name) || !secretOptionName.test(name) || switchName.test(name)) return false
  return value !== '' && !isReference(value) && !harmlessValue.test(value)
}

export const secretInCommandRule: LintRule = {
  id: 'secret-in-command',
  severity: 'warning',
  why: 'Like a secret in the environment, and every user of the agent also sees it in the list of processes.',
  find: ({ containers }, liveCluster) =>
    containers.flatMap(({ commands }) => {
      const words = commands.flatMap(field =>
        (field.text?.replaceAll(/["']/g, '').match(/\S+/g) ?? []).map(word => ({ field, word })),
      )
      const found = words.find(({ word }, index) => hasSecretArgument(word, words[index + 1]?.word))
      if (!found) return []
      const message = 'The command seems to contain a password or token.'
      return singleLintProblem(found.field, message, suggestSafePlace('VARIABLE', liveCluster))
    }),
}

const secretParameter = /[?&](access_?key|secret|password|token|sig|signature|x-amz-signature|api_?key)=[^&]+/i

const artifactProblems = (
  checkUri: (uri: string, container: AppOrPodContainer) => Omit<LintProblem, 'field'> | undefined,
): LintRule['find'] =>
  lintEachContainer(container =>
    container.artifactUris.flatMap(uriField => {
      const problem = uriField.text === undefined ? undefined : checkUri(uriField.text, container)
      return problem ? [{ field: uriField, ...problem }] : []
    }),
  )

export const credentialsInUrlRule: LintRule = {
  id: 'credentials-in-url',
  severity: 'warning',
  why: 'Everybody who can see the app in Marathon or Mesos can read the address, and it is written to the logs of the agents.',
  find: artifactProblems(artifactUri =>
    urlWithPassword.test(artifactUri) || secretParameter.test(artifactUri)
      ? {
          message: 'The address of this download contains credentials.',
          suggestion:
            'use an address without them, or download it in the command, with a login from a file on the agent',
        }
      : undefined,
  ),
}

const verifiesChecksums = ({ commands: commandFields }: AppOrPodContainer): boolean =>
  commandFields.some(({ text }) => /\b(sha\d*sum|shasum|b2sum|md5sum|gpgv?|cosign|openssl +dgst)\b/.test(text ?? ''))

export const plainDownloadWithoutChecksumRule: LintRule = {
  id: 'download-without-checksum',
  severity: 'warning',
  why: 'Mesos compares no checksums. Over plain HTTP or FTP, anybody on the way can replace the file, and the app runs it.',
  find: artifactProblems((artifactUri, container) =>
    /^(http|ftp):\/\//i.test(artifactUri) && !verifiesChecksums(container)
      ? {
          message: 'Nothing protects this download: it is neither encrypted nor checked.',
          suggestion: 'use https, or check its sha256 in the command first',
        }
      : undefined,
  ),
}

export const httpsDownloadWithoutChecksumRule: LintRule = {
  id: 'download-can-change',
  severity: 'note',
  why: 'Mesos compares no checksums. HTTPS proves which server a file comes from, but somebody can replace the file on that server. Instances that start later then run the new file.',
  find: artifactProblems((artifactUri, container) =>
    /^https:\/\//i.test(artifactUri) && !verifiesChecksums(container)
      ? {
          message: 'This file is downloaded without a checksum.',
          suggestion: 'check its sha256 in the command first',
        }
      : undefined,
  ),
}

const numericAddress = /^(?:https?|ftp):\/\/(?:[^/@]*@)?(\d+\.\d+\.\d+\.\d+|\[[\da-f:]+\])[:/]/i

export const singleHostDownloadRule: LintRule = {
  id: 'download-from-one-machine',
  severity: 'note',
  why: 'While that machine is down, no new instance can start on an agent that lacks the file.',
  find: artifactProblems(artifactUri => {
    const [, ipAddress] = numericAddress.exec(artifactUri) ?? []
    if (ipAddress === undefined) return undefined
    return {
      message: `The download seems to come from a single machine, ${ipAddress}.`,
      suggestion: 'use a store that survives the loss of a machine, such as S3',
    }
  }),
}
