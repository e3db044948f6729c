// Checks the keys and values that `node configure` is given. Pure.

import { DcosctlError, usageError } from '../../../base/errors.ts'
import { findClosestWord } from '../../../base/text/closest-word.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import {
  booleanKeys,
  integerKeys,
  isKnownKey,
  knownKeys,
  yesOrNoKeys,
} from '../../../formats/zookeeper/setting-keys.ts'
import { maxPurgeIntervalMs, parsePurgeInterval } from '../../../formats/zookeeper/zoo-cfg.ts'
import { isDataFolderKey, settingKeySchema, settingValueSchema } from '../../../plan/actions/member.ts'
import { nodePathSchema } from '../../../plan/values.ts'

/** The value that each key is to have. `null` removes the key. */
export type WantedSettings = ReadonlyMap<string, string | null>

const refusedKeys: readonly (readonly [RegExp, string])[] = [
  [
    /^(server\.|group|weight|peerType$)/,
    'decides which servers are a quorum. Use `dcosctl node add`, `remove` or `replace`',
  ],
  [/^(dynamicConfigFile|oraclePath|standaloneEnabled)$/, 'decides which servers are a quorum. Edit zoo.cfg yourself'],
  [/^(clientPort|clientPortAddress)$/, 'is in the cluster file too, where this command does not change it'],
  [/^jute\.maxbuffer$/, 'has no effect in zoo.cfg, only as an option of Java'],
]

const valueRules = [
  { keys: integerKeys, pattern: /^(0|-?[1-9]\d{0,8})$/, wanted: 'a whole number of up to 9 digits' },
  { keys: booleanKeys, pattern: /^(true|false)$/i, wanted: 'true or false' },
  { keys: yesOrNoKeys, pattern: /^(yes|no)$/, wanted: 'yes or no' },
]

function findPurgeIntervalProblem(text: string): string | undefined {
  const interval = parsePurgeInterval(text)
  if (!interval) return `takes a whole number of hours, or from 3.10 on one with a unit such as 30m, not "${text}"`
  if (interval.ms > maxPurgeIntervalMs) return 'takes at most 596 hours, since ZooKeeper 3.10 miscounts longer times'
  return undefined
}

function findProblem(settingKey: string, settingValue: string | null): string | undefined {
  // Two assignments may have been typed as one.
  if (/(passw(or)?d|secret|token|superDigest)\s*=/i.test(`${settingKey}=${settingValue}`))
    return 'has a secret, which plans and journals must not hold. Write it into zoo.cfg yourself'
  const [, refusalReason] = refusedKeys.find(([refusedKeyPattern]) => refusedKeyPattern.test(settingKey)) ?? []
  if (settingKey === 'dataDir' && settingValue === null) return "can't be removed"
  if (
    isDataFolderKey(settingKey) &&
    settingValue !== null &&
    (!nodePathSchema.safeParse(settingValue).success || settingValue.includes('/version-2'))
  )
    return 'takes an absolute path of letters, digits and ._-, without version-2 or a slash at its end'
  if (refusalReason || settingValue === null) return refusalReason
  if (!settingValueSchema.safeParse(settingValue).success) return 'takes only printable ASCII characters'
  if (settingKey === 'autopurge.purgeInterval') return findPurgeIntervalProblem(settingValue)
  const brokenRule = valueRules.find(({ keys, pattern }) => keys.includes(settingKey) && !pattern.test(settingValue))
  return brokenRule && `takes ${brokenRule.wanted}, not "${settingValue}"`
}

/** @throws DcosctlError USAGE with all that is wrong */
export function parseWantedSettings(assignments: readonly string[], removedKeys: readonly string[]): WantedSettings {
  const setsAndUnsets = [
    ...assignments.map(assignment => {
      const [, settingKey = '', settingValue = ''] = /^([^=]*)=(.*)$/s.exec(assignment) ?? []
      return [settingKey.trim(), settingValue.trim()] as const
    }),
    ...removedKeys.map(removedKey => [removedKey, null] as const),
  ]
  // What was typed is not repeated, since it may hold a password.
  if (setsAndUnsets.length === 0 || setsAndUnsets.some(([keyName]) => !settingKeySchema.safeParse(keyName).success))
    throw usageError(
      'Name each change as --set KEY=VALUE or --unset KEY.',
      suggest`for example:  --set autopurge.purgeInterval=1`,
    )
  const problems = setsAndUnsets.flatMap(([key, value], index) => {
    const isRepeated = setsAndUnsets.findIndex(([candidateKey]) => candidateKey === key) < index
    const problem = isRepeated ? 'is named twice' : findProblem(key, value)
    return problem ? `${key} ${problem}.` : []
  })
  if (problems.length > 0) throw new DcosctlError('USAGE', { what: problems, state: 'Nothing was changed.', next: [] })
  return new Map(setsAndUnsets)
}

export const warnOfUnknownKeys = (wantedSettings: WantedSettings): readonly string[] =>
  [...wantedSettings].flatMap(([settingKey, settingValue]) => {
    if (settingValue === null || isKnownKey(settingKey)) return []
    const closestKey = findClosestWord(settingKey.replace(/^zookeeper\./, ''), knownKeys)
    const didYouMeanText = closestKey ? ` Did you mean ${closestKey}?` : ''
    return `Warning: dcosctl does not know ${settingKey}, and ZooKeeper ignores unknown keys.${didYouMeanText}`
  })
