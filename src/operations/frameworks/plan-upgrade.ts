// Plans the upgrade of one package. Changes nothing.

import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { buildPackageUpgradePlan } from '../../../runbooks/upgrade-package.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { refusedError } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { mapParallel } from '../../base/parallel.ts'
import { isObject } from '../../base/same-json.ts'
import { formatShortList } from '../../base/text/format.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { tryParseJson } from '../../clients/http/service.ts'
import { diffDefinitionFields, normalizeDefinition } from '../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../clients/marathon/groups.ts'
import { toAbsoluteAppId } from '../../clients/marathon/ids.ts'
import type { MarathonSettings } from '../../clients/marathon/rules/settings.ts'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName } from '../../cluster/dcos/service-name.ts'
import {
  createCosmosClient,
  fetchPackageRelease,
  type PackageRelease,
} from '../../cluster/discovery/components/cosmos.ts'
import { discoverCluster } from '../../cluster/discovery/discover.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes } from '../../plan/notes.ts'
import { withExtent } from '../../plan/risks.ts'
import { fetchLiveMarathonState } from '../apps/app-sources.ts'
import { predictMarathonRejections } from '../apps/deploy/compare.ts'
import { formatPackageNameAndVersion, renderAppFromPackage } from '../apps/deploy/load-definition.ts'
import { getDefinitionVersion } from '../apps/deploy/put-app.ts'
import { getAppLabel, hasSdkPlans } from '../apps/deploy/side-by-side.ts'
import { warnOfShrunkServices } from '../apps/shrunk-services.ts'
import {
  assertNotManagedByOtherPackage,
  fetchPackageUpgrades,
  type InstalledPackage,
  maxConcurrentCosmosRequests,
} from './list-packages.ts'
import { findUpgradePath, isOlderVersion, isVersionListedOrWildcard } from './package-versions.ts'
import { planBackupBeforeFrameworkChange } from './plan-cleanup.ts'

export interface PackageUpgradeFlags {
  readonly to?: string | undefined
  readonly options?: string | undefined
  readonly timeout?: string | undefined
  /** `undocumented-path` allows an upgrade that the package doesn't list. */
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

const listSuggestion = suggest`see all packages:  dcosctl frameworks upgrade`

/**
 * Returns the plan for `frameworks upgrade APP`.
 * @throws DcosctlError USAGE, REFUSED
 */
export async function planPackageUpgrade(
  ctx: ClusterContext,
  rawAppId: string,
  flags: PackageUpgradeFlags,
): Promise<DcosPlan> {
  const appId = toAbsoluteAppId(rawAppId)
  const timeoutSeconds = parseDurationFlag('timeout', flags.timeout ?? '1h')
  const acceptReason = flags.accept?.includes('undocumented-path') && flags.reason?.trim()
  const [facts, { apps, settings }] = await Promise.all([discoverCluster(ctx), fetchLiveMarathonState(ctx)])
  const liveApp = apps.find(candidate => candidate.id === appId)?.definition
  if (!liveApp) throw refusedError(`Marathon has no app ${appId}.`, listSuggestion)
  const name = getAppLabel(liveApp, 'DCOS_PACKAGE_NAME')
  const version = getAppLabel(liveApp, 'DCOS_PACKAGE_VERSION')
  if (!name || !version) throw refusedError(`${appId} was not installed from a package.`, listSuggestion)

  const targetRelease = await chooseRelease(ctx, { app: appId, name, version }, flags.to, Boolean(acceptReason))
  assertNotManagedByOtherPackage(appId, targetRelease)
  const minDcosVersion = targetRelease.minDcosReleaseVersion
  if (minDcosVersion && facts.masters.some(master => !master.version || isOlderVersion(master.version, minDcosVersion)))
    throw refusedError(
      `${formatPackageNameAndVersion(targetRelease)} needs DC/OS ${minDcosVersion} or newer.`,
      suggest`upgrade DC/OS first:  dcosctl upgrade --plan`,
    )

  const optionsFilePath = flags.options && resolve(flags.options)
  const { definition, source, options } = await renderAppFromPackage(ctx, liveApp, targetRelease, optionsFilePath)
  assertSameFrameworkName(liveApp, definition)
  const changeTextByField = describeDifferences(liveApp, definition, settings)
  const renderedInstalledApp = await renderAppFromPackage(ctx, liveApp, { name, version }).catch(() => undefined)
  const manualEdits = renderedInstalledApp && describeDifferences(liveApp, renderedInstalledApp.definition, settings)
  const upgradePlan = buildPackageUpgradePlan(facts, {
    id: appId,
    oldPackageVersion: version,
    oldAppVersion: getDefinitionVersion(liveApp),
    source,
    changedFields: [...changeTextByField.values()],
    lost: manualEdits && [...manualEdits.keys()].filter(editedFieldPath => changeTextByField.has(editedFieldPath)),
    ignoredOptions: findIgnoredOptions(tryParseJson(options.reveal()), targetRelease.config),
    canGoBack: isVersionListedOrWildcard(targetRelease.downgradesTo, version),
    hasPlans: { before: hasSdkPlans(liveApp), after: hasSdkPlans(definition) },
    extraNotes: predictMarathonRejections([{ kind: 'app', id: appId, definition, dependsOn: [] }], apps, settings),
    accepted: acceptReason
      ? [
          withExtent(
            { what: 'undocumented-path', by: whoami().user, reason: acceptReason },
            { extent: [`${version} to ${targetRelease.version}`] },
          ),
        ]
      : [],
    backupOptions: await planBackupBeforeFrameworkChange(ctx, facts),
    timeouts: getGateTimeouts(ctx.file),
    timeoutSeconds,
  })
  const shrinkNotes = await warnOfShrunkServices(ctx, apps, [{ id: appId, definition }])
  return addSigningKeyNoteToPlan(ctx, addNotes(upgradePlan, shrinkNotes))
}

async function chooseRelease(
  ctx: ClusterContext,
  installedPackage: InstalledPackage,
  wantedVersion: string | undefined,
  allowsUnlistedUpgrade: boolean,
): Promise<PackageRelease> {
  const { app: appId, name, version } = installedPackage
  const fetchRelease = (releaseVersion: string) => fetchPackageRelease(createCosmosClient(ctx), name, releaseVersion)
  const { upgradesTo, newer, unclear: unclearVersions } = await fetchPackageUpgrades(ctx, installedPackage)
  const to = wantedVersion ?? upgradesTo[0] ?? newer[0]
  if (to === undefined || ![...newer, ...unclearVersions].includes(to))
    throw refusedError(
      `${appId} runs ${name} ${version}. Newer versions in the repositories: ${formatShortList(newer) || 'none'}.`,
      ...(unclearVersions.length > 0
        ? [
            suggest`version and release order disagree for ${formatShortList(unclearVersions)}; if you know that one is newer, name it:  --to VERSION`,
          ]
        : []),
      listSuggestion,
    )
  if (upgradesTo.includes(to) || allowsUnlistedUpgrade) return fetchRelease(to)
  const upgradePath = findUpgradePath(version, to, await mapParallel(newer, maxConcurrentCosmosRequests, fetchRelease))
  const buildUpgradeCommand = (stepVersion: string) => shell`dcosctl frameworks upgrade ${appId} --to ${stepVersion}`
  if (upgradePath.length > 0)
    throw refusedError(
      `${name} allows no direct step from ${version} to ${to}.`,
      ...upgradePath.map((step, index) => suggest`${index === 0 ? 'first' : 'then'}:  ${buildUpgradeCommand(step)}`),
    )
  throw refusedError(
    `${name} allows no step from ${version} to ${to}, and the repositories have no way around.`,
    suggest`add the versions in between:  dcos package repo add NAME URL`,
    suggest`or, if you know that it works:  ${buildUpgradeCommand(to)} --accept undocumented-path --reason '…'`,
  )
}

/** Refuses to rename the framework, because a scheduler finds its state and volumes by that name. */
function assertSameFrameworkName(liveApp: AppDefinition, desiredApp: AppDefinition): void {
  const [oldName, newName] = [liveApp, desiredApp].map(app => getAppLabel(app, 'DCOS_PACKAGE_FRAMEWORK_NAME'))
  if (oldName && newName !== undefined && normalizeServiceName(oldName) !== normalizeServiceName(newName))
    throw refusedError(
      `The framework ${oldName} would be renamed to ${newName}, and no longer find its data.`,
      suggest`set its name, usually service.name, in a file with all your options:  --options FILE`,
    )
}

/**
 * Describes each changed field, variable and label. Only numbers are shown with values; anything else may be secret.
 */
function describeDifferences(
  oldApp: AppDefinition,
  newApp: AppDefinition,
  settings: MarathonSettings,
): ReadonlyMap<string, string> {
  const normalizedOldApp = normalizeDefinition('app', oldApp, settings)
  const normalizedNewApp = normalizeDefinition('app', newApp, settings)
  const changeEntries = diffDefinitionFields('app', oldApp, newApp, settings).flatMap((field): [string, string][] => {
    const [oldValue = {}, b = {}] = [normalizedOldApp[field], normalizedNewApp[field]]
    if (typeof oldValue === 'number' && typeof b === 'number') return [[field, `${field} (${oldValue} to ${b})`]]
    if (!isObject(oldValue) || !isObject(b)) return [[field, field]]
    return Object.keys({ ...oldValue, ...b })
      .filter(subKey => !subKey.startsWith('DCOS_PACKAGE_') && !isDeepStrictEqual(oldValue[subKey], b[subKey]))
      .map(subKey => {
        const fieldPath = withoutLineBreaks(`${field}.${subKey}`)
        return [fieldPath, `${fieldPath}${subKey in oldValue ? '' : ' (new)'}${subKey in b ? '' : ' (removed)'}`]
      })
  })
  return new Map(changeEntries)
}

/**
 * Returns the names of the options that the package's schema doesn't have, such as `storage.host-volume`, never their
 * values. Cosmos silently ignores them. `optionsSchema` is the package's `config`, a JSON Schema.
 */
function findIgnoredOptions(packageOptions: unknown, optionsSchema: unknown, namePrefix = ''): readonly string[] {
  if (!isObject(packageOptions) || !isObject(optionsSchema) || !isObject(optionsSchema.properties)) return []
  const { properties } = optionsSchema
  // Report no unknown names if the schema section accepts arbitrary ones, or defines more options conditionally.
  const allowsAnyOptionName =
    isObject(optionsSchema.additionalProperties) ||
    ['patternProperties', 'dependencies', 'oneOf', 'anyOf', 'allOf'].some(keyword => keyword in optionsSchema)
  return Object.entries(packageOptions).flatMap(([name, value]) => {
    if (Object.hasOwn(properties, name)) return findIgnoredOptions(value, properties[name], `${namePrefix}${name}.`)
    return allowsAnyOptionName ? [] : [withoutLineBreaks(namePrefix + name)]
  })
}
