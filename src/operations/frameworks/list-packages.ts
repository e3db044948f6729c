// Lists installed packages, and the upgrades that each allows. Reads only.
import { because, refused, remedyOf, wrongUsage } from '../../base/errors.ts'
import { mapParallel } from '../../base/parallel.ts'
import { listSome } from '../../base/text/list-some.ts'
import { points, textColumns, wrap } from '../../base/text/wrap.ts'
import { table } from '../../cli/table.ts'
import { apps } from '../../clients/marathon/marathon.ts'
import type { World } from '../../cluster/context/world.ts'
import {
  anyCosmos,
  describeRelease,
  packageVersions,
  type Release,
  upgradesTo,
} from '../../cluster/discovery/cosmos.ts'
import { versionsNow } from '../../cluster/discovery/dcos-versions.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { findUpgrades, type Need, needOf, type Upgrades } from './package-versions.ts'

export interface InstalledPackage {
  readonly app: string
  readonly name: string
  readonly version: string
}

interface Unknown {
  readonly upgradesTo: null
  readonly problem: string
  readonly remedy: string | null
}

export interface PackageList {
  readonly dcos: string | null
  readonly packages: readonly (InstalledPackage & Need & (Upgrades | Unknown))[]
}

export const cosmosRequestsAtOnce = 4

export async function upgradesOf(world: World, { app, name, version }: InstalledPackage): Promise<Upgrades> {
  const cosmos = anyCosmos(world)
  const direct = upgradesTo(cosmos, app).catch(async (error: unknown) => {
    // Cosmos forwards this request to a managed package's manager, which requires a login.
    refuseManaged(app, await describeRelease(cosmos, name, version).catch(() => undefined))
    throw error
  })
  const [allowed, releases] = await Promise.all([direct, packageVersions(cosmos, name)])
  return findUpgrades(version, releases, allowed)
}

/** @throws DcosctlError REFUSED if another package installs and upgrades this one */
export function refuseManaged(app: string, release: Release | undefined): void {
  const manager = release?.manager?.packageName
  if (manager) throw refused(`Only the package ${manager} can upgrade ${app}.`, 'use its own commands')
}

/** Lists the packages from Marathon's labels, so that there is a list even if Cosmos fails. */
export async function listPackages(world: World, forDcos?: string): Promise<PackageList> {
  if (forDcos !== undefined && !/^\d+\.\d+(\.\d+)?$/.test(forDcos))
    throw wrongUsage(`--dcos ${forDcos} is not a version such as 2.2.1.`)
  const dcos = forDcos ?? (await versionsNow(world)).at(-1) ?? null
  const installed = (await apps((await leadingMarathon(world)).marathon)).flatMap(({ id: app, labels = {} }) => {
    const { DCOS_PACKAGE_NAME: name, DCOS_PACKAGE_VERSION: version } = labels
    return name && version ? [{ app, name, version }] : []
  })
  const unknown = (error: unknown): Unknown => ({
    upgradesTo: null,
    problem: because(error),
    remedy: remedyOf(error) ?? null,
  })
  const packages = await mapParallel(installed, cosmosRequestsAtOnce, async each => ({
    ...each,
    ...needOf(each.name, each.version, dcos),
    ...(await upgradesOf(world, each).catch(unknown)),
  }))
  return { dcos, packages: packages.toSorted((a, b) => a.app.localeCompare(b.app)) }
}

export function packagesText({ dcos, packages }: PackageList, colours: boolean): string {
  if (packages.length === 0) return 'No app in Marathon was installed from a package.'
  const rows = packages.map(each => [
    each.app,
    `${each.name} ${each.version}`,
    each.upgradesTo ? sayUpgrades(each) : 'unknown',
    each.needsUpgrade === 'yes' ? `yes, to ${each.atLeast}` : each.needsUpgrade,
  ])
  const failed = packages.filter(each => each.upgradesTo === null)
  const problems = [...Map.groupBy(failed, ({ problem }) => problem)].flatMap(([problem, all]) =>
    wrap(`${listSome(all.map(({ app }) => app))}: ${problem}`, textColumns),
  )
  const next = new Set(failed.flatMap(({ remedy }) => remedy ?? []))
  if (packages.some(each => each.upgradesTo && each.newer.length > 0))
    next.add('see what an upgrade changes:  dcosctl frameworks upgrade APP --plan')
  const head = ['app', 'package', 'upgrades to', `needed for DC/OS ${dcos ?? ''}`]
  const advice = next.size > 0 ? ['Try this:', ...points([...next])] : []
  return [table(head, rows, [17, 23, 24], colours), '', ...problems, ...advice].join('\n').trimEnd()
}

function sayUpgrades({ upgradesTo: direct, newer: [newest], unclear }: Upgrades): string {
  if (newest === undefined) return unclear.length > 0 ? 'nothing clearly newer' : 'nothing newer'
  return direct.includes(newest) ? listSome(direct) : `${listSome(direct) || 'none'} (not directly: ${newest})`
}
