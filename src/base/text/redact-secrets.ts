// Redacts anything that looks like a credential from logs, and counts the redactions.

import { definitionPattern } from './cut-definitions.ts'

export interface RedactedText {
  readonly text: string
  /** The number of redactions for each kind of secret. */
  readonly countByKind: ReadonlyMap<string, number>
}

interface Rule {
  readonly kind: string
  /**
   * The pattern of the secret to replace with `***`. Capture group 1 is kept in front of it. Lengths are bounded
   * because a log may be one long word.
   */
  readonly pattern: RegExp
}

const secretNames =
  'passw(?:or)?d|passphrase|(?<![a-z])pass(?![a-z])|_pwd|(?<![a-z])auth(?![a-z])|secret|token|' +
  'credentials?|superdigest|(?:api|access|account|private|encryption|signing)[-_]?key'

/**
 * Matches the separator between a name and its value: `=`, `:`, Scala's `->`, or `", "value": "` as in the environment
 * of a Mesos task.
 */
const separatorPattern = '(?:[:=]|->(?:\\s{0,5}\\w{1,40}\\()?|,?\\s{0,9}\\\\{0,3}["\']?value\\\\{0,3}["\']?\\s{0,5}:)'

const rules: readonly Rule[] = [
  {
    kind: 'private key',
    pattern: /-----BEGIN [A-Z ]{0,40}PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]{0,40}PRIVATE KEY-----|$)/g,
  },
  { kind: 'age key', pattern: /AGE-SECRET-KEY-1[0-9A-Z]+/gi },
  { kind: 'token', pattern: /(?<![\w-])eyJ[\w-]{8,4000}\.[\w-]{1,4000}\.[\w-]*/g },
  { kind: 'token', pattern: /\b(?:gh[pousr]_\w{20,255}|xox[abeprs]-[\w-]{10,255})/g },
  { kind: 'AWS key', pattern: /\b(?:AKIA|ASIA)[0-9A-Z]{16}\b/g },
  // Redacts app commands, which Marathon logs for each app that it deploys: `App(/web, cmd="…"…`
  { kind: 'command of an app', pattern: /((?:, |\()(?:cmd|args)=")(?!\*{3})(?:[^\n]{1,8000}(?=")|[^"]{1,8000})/g },
  // In a log, `cutDefinitions` must come first, for the further lines.
  { kind: 'definition of an app or job', pattern: definitionPattern },
  { kind: 'signature in an address', pattern: /([?&][\w-]{0,40}sig(?:nature)?=)(?!\*{3})[^\s&"'\\]{1,8000}/gi },
  { kind: 'login in an address', pattern: /(:\/\/)(?!\*{3}@)[^\s/"'\\]{1,500}(@)/g },
  {
    kind: 'login in a header',
    pattern:
      /((?:authorization|cookie)\\{0,3}["']?\s{0,5}(?:[:=]|->)\s{0,5}\\{0,3}["']?)(?!\*{3})[^\s"'\\][^\n"'\\]{0,8000}/gi,
  },
  // Matches ZooKeeper's `addauth digest USER:PASSWORD` and the ids of its ACLs, `digest:USER:HASH`.
  {
    kind: 'login of ZooKeeper',
    pattern: /(\bdigest[ :,']{1,3}(?!sha\d|md5)[\w.@-]{1,100}:)(?!\*{3})[^\s"'\\]{1,8000}/gi,
  },
  // Matches "password": "…", also with escaped quotes.
  {
    kind: 'password or key',
    pattern: new RegExp(
      `((?:${secretNames})[\\w.-]{0,40}\\\\{0,3}["']?\\s{0,5}${separatorPattern}\\s{0,5}(?<quote>\\\\{0,3}["']))(?!\\*{3})(?:(?!\\k<quote>)(?:\\\\.|[^\\n])){1,8000}`,
      'gi',
    ),
  },
  // Matches password=…, except for short numbers and true, false or null.
  {
    kind: 'password or key',
    pattern: new RegExp(
      `((?:${secretNames})[\\w.-]{0,40}\\s{0,5}${separatorPattern}\\s{0,5})(?!(?:\\w{1,40}\\()?\\*{3}|\\d{1,5}\\b|true\\b|false\\b|null\\b)[^\\s"',;&{}()[\\]\\\\]{1,8000}`,
      'gi',
    ),
  },
  {
    kind: 'password or key',
    pattern: new RegExp(
      `((?<![\\w-])--[\\w-]{0,40}(?:${secretNames})[\\w-]{0,40} {1,5})(?!\\*{3}|-)[^\\s"'\\\\]{1,8000}`,
      'gi',
    ),
  },
]

/**
 * Replaces secrets with `***`.
 * @param knownSecrets secrets to redact wherever they appear
 */
export function redactSecrets(unredactedText: string, knownSecrets: readonly string[]): RedactedText {
  const countByKind = new Map<string, number>()
  const countRedaction = (secretKind: string) => countByKind.set(secretKind, (countByKind.get(secretKind) ?? 0) + 1)
  let redactedText = unredactedText
  for (const knownSecret of knownSecrets) {
    const piecesBetweenSecrets = redactedText.split(knownSecret)
    for (const _ of piecesBetweenSecrets.slice(1)) countRedaction('secret of the cluster file')
    redactedText = piecesBetweenSecrets.join('***')
  }
  for (const { kind, pattern } of rules)
    redactedText = redactedText.replace(pattern, (_: string, keptPrefix: unknown, secondCapture: unknown) => {
      countRedaction(kind)
      return `${typeof keptPrefix === 'string' ? keptPrefix : ''}***${secondCapture === '@' ? secondCapture : ''}`
    })
  return { text: redactedText, countByKind }
}
