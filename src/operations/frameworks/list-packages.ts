// Lists installed packages, and the upgrades that each allows. Reads only.

import { errorMessage, findErrorSuggestion, refusedError, usageError } from '../../base/errors.ts'
import type { Problem } from '../../base/findings.ts'
import { mapParallel } from '../../base/parallel.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { defaultWrapColumns, formatBulletPoints, wrapText } from '../../base/text/wrap.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import {
  createCosmosClient,
  fetchPackageRelease,
  fetchPackageUpgradeTargets,
  fetchPackageVersions,
  type PackageRelease,
} from '../../cluster/discovery/components/cosmos.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { fetchDcosVersionsOfMasters } from '../../cluster/discovery/nodes/dcos-versions.ts'
import {
  findPackageUpgrades,
  getPackageUpgradeNeedForDcos,
  type PackageUpgradeCandidates,
  type PackageUpgradeNeedForDcos,
} from './package-versions.ts'

export interface InstalledPackage {
  readonly app: string
  readonly name: string
  readonly version: string
}

interface UnknownUpgrades extends Problem {
  readonly upgradesTo: null
}

export interface PackageList {
  readonly dcos: string | null
  readonly packages: readonly (InstalledPackage &
    PackageUpgradeNeedForDcos &
    (PackageUpgradeCandidates | UnknownUpgrades))[]
}

export const maxConcurrentCosmosRequests = 4

export async function fetchPackageUpgrades(
  ctx: ClusterContext,
  { app, name, version }: InstalledPackage,
): Promise<PackageUpgradeCandidates> {
  const cosmos = createCosmosClient(ctx)
  const targetsPromise = fetchPackageUpgradeTargets(cosmos, app).catch(async (error: unknown) => {
    // Cosmos forwards this request to a managed package's manager, which requires a login.
    assertNotManagedByOtherPackage(app, await fetchPackageRelease(cosmos, name, version).catch(() => undefined))
    throw error
  })
  const [oneStepVersions, releaseNumByVersion] = await Promise.all([targetsPromise, fetchPackageVersions(cosmos, name)])
  return findPackageUpgrades(version, releaseNumByVersion, oneStepVersions)
}

/**
 * Refuses a package that has a manager.
 * @throws DcosctlError REFUSED if another package installs and upgrades this one
 */
export function assertNotManagedByOtherPackage(appId: string, packageRelease: PackageRelease | undefined): void {
  const managerName = packageRelease?.manager?.packageName
  if (managerName) throw refusedError(`Only the package ${managerName} can upgrade ${appId}.`, 'use its own commands')
}

/** Lists the packages from Marathon's labels, so that there is a list even if Cosmos fails. */
export async function listInstalledPackages(ctx: ClusterContext, dcosVersion?: string): Promise<PackageList> {
  if (dcosVersion !== undefined && !/^\d+\.\d+(\.\d+)?$/.test(dcosVersion))
    throw usageError(`--dcos ${dcosVersion} is not a version such as 2.2.1.`)
  const targetDcosVersion = dcosVersion ?? (await fetchDcosVersionsOfMasters(ctx)).at(-1) ?? null
  const packagesFromLabels = (await fetchAppStatuses((await findMarathonLeader(ctx)).marathon)).flatMap(
    ({ id: appId, labels = {} }) => {
      const { DCOS_PACKAGE_NAME: packageName, DCOS_PACKAGE_VERSION: packageVersion } = labels
      return packageName && packageVersion ? [{ app: appId, name: packageName, version: packageVersion }] : []
    },
  )
  const toUnknownUpgrades = (error: unknown): UnknownUpgrades => ({
    upgradesTo: null,
    message: errorMessage(error),
    suggestion: findErrorSuggestion(error),
  })
  const packages = await mapParallel(packagesFromLabels, maxConcurrentCosmosRequests, async installed => {
    const upgrades = await fetchPackageUpgrades(ctx, installed).catch(toUnknownUpgrades)
    const unclear = upgrades.upgradesTo ? upgrades.unclear : []
    return {
      ...installed,
      ...getPackageUpgradeNeedForDcos(installed.name, installed.version, targetDcosVersion, unclear),
      ...upgrades,
    }
  })
  return { dcos: targetDcosVersion, packages: packages.toSorted((a, b) => a.app.localeCompare(b.app)) }
}

export const toPackageListJson = ({ dcos, packages }: PackageList) => ({ dcos, packages: packages.map(toPackageJson) })

function toPackageJson(pkg: PackageList['packages'][number]) {
  if (pkg.upgradesTo !== null) return pkg

  const { message, suggestion = null, ...others } = pkg
  return { ...others, problem: message, suggestion }
}

export function formatPackageList({ dcos: targetDcosVersion, packages }: PackageList, useColours: boolean): string {
  if (packages.length === 0) return 'No app in Marathon was installed from a package.'
  const rows = packages.map(pkg => [
    pkg.app,
    `${pkg.name} ${pkg.version}`,
    pkg.upgradesTo ? formatUpgrades(pkg) : 'unknown',
    pkg.needsUpgrade === 'yes' ? `yes, to ${pkg.atLeast}` : pkg.needsUpgrade,
  ])
  const unqueryablePackages = packages.filter(pkg => pkg.upgradesTo === null)
  const problemLines = [...Map.groupBy(unqueryablePackages, ({ message }) => message)].flatMap(([message, affected]) =>
    wrapText(`${formatShortList(affected.map(({ app }) => app))}: ${message}`, defaultWrapColumns),
  )
  const nextSteps = uniqueSuggestions(unqueryablePackages.flatMap(({ suggestion }) => suggestion ?? []))
  if (packages.some(pkg => pkg.upgradesTo && pkg.newer.length > 0))
    nextSteps.push(suggest`see what an upgrade changes:  dcosctl frameworks upgrade APP --plan`)
  const head = ['app', 'package', 'upgrades to', `needed for DC/OS ${targetDcosVersion ?? ''}`]
  const tryThisLines = nextSteps.length > 0 ? ['Try this:', ...formatBulletPoints(nextSteps)] : []
  return [formatTable(head, rows, [17, 23, 24], useColours), '', ...problemLines, ...tryThisLines].join('\n').trimEnd()
}

function formatUpgrades({ upgradesTo: oneStepVersions, newer: [newest], unclear }: PackageUpgradeCandidates): string {
  if (newest === undefined) return unclear.length > 0 ? 'nothing clearly newer' : 'nothing newer'
  return oneStepVersions.includes(newest)
    ? formatShortList(oneStepVersions)
    : `${formatShortList(oneStepVersions) || 'none'} (not directly: ${newest})`
}
