// Rules for the cluster file that a schema can't express. All of them are checked.

import { resolve } from 'node:path'
import { type RecordByClusterKind, selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import { isArchiveStorageClass } from '../../store/store.ts'
import { findRecipientProblem } from './age-recipient.ts'
import { parsePeriod } from './retention-period.ts'
import { type ClusterFile, mainStoreName } from './schema.ts'

interface BrokenRule {
  readonly path: readonly (string | number)[]
  readonly text: string
  /** True if breaking the rule only gives a warning, because an earlier release accepted such files. */
  readonly isWarning?: true
}
type Rule = (clusterFile: ClusterFile) => readonly BrokenRule[]

/** The most masters in a cluster file. The DC/OS documentation goes up to 9: each master slows down every write. */
const maxMasters = 9

const describeMasterCount = (masterCount: number): string => `names ${masterCount} masters; DC/OS has 1, 3, 5, 7 or 9`

const numberOfMasters: Rule = ({ masters }) =>
  masters.length % 2 === 1 && masters.length <= maxMasters
    ? []
    : [{ path: ['masters'], text: describeMasterCount(masters.length) }]

/**
 * Returns a message if the unvalidated file lists too many masters. Runs before the schema, which would spend minutes
 * on a hundred thousand masters.
 */
export function findTooManyMastersProblem(rawFile: unknown): string | undefined {
  const masters = typeof rawFile === 'object' && rawFile !== null && 'masters' in rawFile ? rawFile.masters : undefined
  return Array.isArray(masters) && masters.length > maxMasters ? describeMasterCount(masters.length) : undefined
}

/**
 * Reports node names and addresses that are used twice. A node may use its own address as its name. Any other address
 * as a name gets a warning, because a node with that address may appear later.
 */
function uniqueNamesAndAddresses(
  { masters, nodes: settingsByAddress, bootstrap }: ClusterFile,
  mastersOrMembersKey: 'masters' | 'members',
): readonly BrokenRule[] {
  const violations: BrokenRule[] = []
  const firstUseByNameOrIp = new Map<string, string>()
  const requireUnique = (nameOrAddress: string, valuePath: readonly (string | number)[]) => {
    const firstUsePath = firstUseByNameOrIp.get(nameOrAddress)
    if (firstUsePath) violations.push({ path: valuePath, text: `${nameOrAddress} is already used at ${firstUsePath}` })
    else firstUseByNameOrIp.set(nameOrAddress, valuePath.join('.'))
  }
  const checkName = (nodeName: string, valuePath: readonly (string | number)[]) => {
    if (isIpv4Address(nodeName))
      violations.push({ path: valuePath, text: `${nodeName} looks like the address of another node`, isWarning: true })
    requireUnique(nodeName, valuePath)
  }
  masters.forEach((master, masterIndex) => {
    if (master.name !== master.address) checkName(master.name, [mastersOrMembersKey, masterIndex, 'name'])
    requireUnique(master.address, [mastersOrMembersKey, masterIndex, 'address'])
  })
  if (bootstrap) requireUnique('bootstrap', ['bootstrap'])
  for (const [address, nodeSettings] of Object.entries(settingsByAddress)) {
    requireUnique(address, ['nodes', address])
    if (nodeSettings.name && nodeSettings.name !== address) checkName(nodeSettings.name, ['nodes', address, 'name'])
  }
  return violations
}

const storeHasEncryptionSetting: Rule = ({ store, encryption }) =>
  store && !encryption
    ? [{ path: ['store'], text: 'needs `encryption:` beside it: a list of age recipients, or the word none' }]
    : []

/**
 * An invalid recipient is only a warning, so that it can't block a restore. Commands that encrypt reject it
 * (`assertValidRecipients`).
 */
const recipientsAreValid: Rule = ({ encryption }) =>
  (Array.isArray(encryption) ? encryption : []).flatMap((recipient, recipientIndex) => {
    const problem = findRecipientProblem(recipient)
    return problem === undefined ? [] : [{ path: ['encryption', recipientIndex], text: problem, isWarning: true }]
  })

const listStores = ({ store, copies = {} }: ClusterFile) => [
  ...(store ? [{ path: ['store'], store }] : []),
  ...Object.entries(copies).map(([storeName, copyStore]) => ({ path: ['copies', storeName], store: copyStore })),
]

const copiesAreElsewhere: Rule = clusterFile => {
  if (!clusterFile.copies) return []
  if (!clusterFile.store) return [{ path: ['copies'], text: 'needs `store:` beside it' }]
  if (mainStoreName in clusterFile.copies)
    return [{ path: ['copies', mainStoreName], text: 'is the name of `store`: choose another' }]
  const storeGroupsByLocation = Map.groupBy(listStores(clusterFile), ({ store }) =>
    's3' in store ? `${store.s3.endpoint} ${store.s3.bucket} ${store.s3.prefix}` : resolve(store.directory),
  )
  return [...storeGroupsByLocation.values()].flatMap(([firstAtLocation, ...duplicateStores]) =>
    duplicateStores.map(({ path }) => ({ path, text: `is the same place as ${firstAtLocation?.path.join('.')}` })),
  )
}

/**
 * Warns about an archive storage class, from which backups can't be read back. Applies only to Amazon S3, since other
 * servers define their own classes. It is not an error, so that older backups stay accessible.
 */
const storageClassIsReadable: Rule = clusterFile =>
  listStores(clusterFile)
    .filter(({ store }) => 's3' in store && !store.s3.endpoint && isArchiveStorageClass(store.s3.storageClass))
    .map(({ path }) => ({
      path: [...path, 's3', 'storageClass'],
      text: "can't be read back, so every backup fails: use GLACIER_IR",
      isWarning: true,
    }))

const retentionKeepsSomething: Rule = ({ retention }) =>
  retention && Object.values(retention.keep).every(rule => !(typeof rule === 'string' ? parsePeriod(rule) : rule))
    ? [
        {
          path: ['retention', 'keep'],
          text: 'keeps nothing: name last, within, hourly, daily, weekly, monthly or yearly',
        },
      ]
    : []

const tlsKeyDependencies = [
  ['caPassword', 'ca'],
  ['key', 'cert'],
  ['keyPassword', 'cert'],
] as const

const tlsKeysAreComplete: Rule = ({ zookeeper: { tls = {} } }) =>
  tlsKeyDependencies
    .filter(([dependentKey, requiredKey]) => tls[dependentKey] !== undefined && tls[requiredKey] === undefined)
    .map(([key, requiredKey]) => ({ path: ['zookeeper', 'tls', key], text: `needs \`${requiredKey}:\` beside it` }))

const viaNamesServers: Rule = ({ via = {}, masters }) =>
  Object.keys(via)
    .filter(key => !masters.some(({ host }) => host === key))
    .map(key => ({ path: ['via', key], text: 'is not a host of `connect`' }))

const nodeRules: RecordByClusterKind<readonly Rule[]> = {
  dcos: [numberOfMasters, clusterFile => uniqueNamesAndAddresses(clusterFile, 'masters')],
  zookeeper: [clusterFile => uniqueNamesAndAddresses(clusterFile, 'members')],
  'connection-string': [viaNamesServers],
}

const rules: readonly Rule[] = [
  storeHasEncryptionSetting,
  copiesAreElsewhere,
  storageClassIsReadable,
  recipientsAreValid,
  retentionKeepsSomething,
  tlsKeysAreComplete,
]

export const findClusterFileRuleViolations = (clusterFile: ClusterFile): readonly BrokenRule[] =>
  [...selectByClusterKind(clusterFile, nodeRules), ...rules].flatMap(rule => rule(clusterFile))
