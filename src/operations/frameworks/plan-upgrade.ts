// Plans the upgrade of one package. Changes nothing.
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { upgradePackage } from '../../../runbooks/upgrade-package.ts'
import { withSignatureNote } from '../../backup/create/signature-notes.ts'
import { refused } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { mapParallel } from '../../base/parallel.ts'
import { isObject } from '../../base/same-json.ts'
import { listSome } from '../../base/text/list-some.ts'
import { whoami } from '../../cli/whoami.ts'
import { jsonOf } from '../../clients/http/service.ts'
import { asMarathonShows, differingFields } from '../../clients/marathon/definition.ts'
import type { Definition } from '../../clients/marathon/groups.ts'
import { absolute } from '../../clients/marathon/ids.ts'
import type { MarathonSettings } from '../../clients/marathon/rules/settings.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { durationOf } from '../../cluster/config/duration-flag.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import type { World } from '../../cluster/context/world.ts'
import { serviceKey } from '../../cluster/dcos/service-name.ts'
import { anyCosmos, describeRelease, type Release } from '../../cluster/discovery/cosmos.ts'
import { survey } from '../../cluster/discovery/survey.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { liveMarathon } from '../apps/app-sources.ts'
import { foreseeRefusals } from '../apps/deploy/foresee-refusals.ts'
import { renderPackage, sayPackage } from '../apps/deploy/from-package.ts'
import { versionOf } from '../apps/deploy/put-app.ts'
import { labelOf } from '../apps/deploy/side-by-side.ts'
import { findIgnoredOptions } from './ignored-options.ts'
import { cosmosRequestsAtOnce, type InstalledPackage, refuseManaged, upgradesOf } from './list-packages.ts'
import { allows, precedes, stepsTo } from './package-versions.ts'
import { backupOf } from './plan-cleanup.ts'
import { hasPlans } from './plans-complete.ts'

export interface PackageFlags {
  readonly to?: string | undefined
  readonly options?: string | undefined
  readonly timeout?: string | undefined
  /** For `--accept undocumented-path`. */
  readonly reason?: string | undefined
}

const see = 'see all packages:  dcosctl frameworks upgrade'

/**
 * Returns the plan for `frameworks upgrade APP`.
 * @throws DcosctlError USAGE, REFUSED
 */
export async function planPackageUpgrade(world: World, app: string, flags: PackageFlags): Promise<DcosPlan> {
  const [id, timeout, reason] = [absolute(app), durationOf('timeout', flags.timeout ?? '1h'), flags.reason?.trim()]
  const [facts, { apps, settings }] = await Promise.all([survey(world), liveMarathon(world)])
  const current = apps.find(each => each.id === id)?.definition
  if (!current) throw refused(`Marathon has no app ${id}.`, see)
  const [name, version] = [labelOf(current, 'DCOS_PACKAGE_NAME'), labelOf(current, 'DCOS_PACKAGE_VERSION')]
  if (!name || !version) throw refused(`${id} was not installed from a package.`, see)

  const target = await chooseRelease(world, { app: id, name, version }, flags.to, Boolean(reason))
  refuseManaged(id, target)
  const needed = target.minDcosReleaseVersion
  if (needed && facts.masters.some(master => !master.version || precedes(master.version, needed)))
    throw refused(
      `${sayPackage(target)} needs DC/OS ${needed} or newer.`,
      'upgrade DC/OS first:  dcosctl upgrade --plan',
    )

  const { definition, source, options } = await renderPackage(
    world,
    current,
    target,
    flags.options && resolve(flags.options),
  )
  refuseOtherName(current, definition)
  const changes = differences(current, definition, settings)
  const asInstalled = await renderPackage(world, current, { name, version }).catch(() => undefined)
  const byHand = asInstalled && differences(current, asInstalled.definition, settings)
  const plan = upgradePackage(facts, {
    id,
    from: version,
    was: versionOf(current),
    source,
    changes: [...changes.values()],
    lost: byHand && [...byHand.keys()].filter(field => changes.has(field)),
    ignored: findIgnoredOptions(jsonOf(options.reveal()), target.config),
    canGoBack: allows(target.downgradesTo, version),
    hasPlans: { before: hasPlans(current), after: hasPlans(definition) },
    remarks: foreseeRefusals([{ kind: 'app', id, definition, dependsOn: [] }], apps, settings),
    accepted: reason ? [{ what: 'undocumented-path', by: whoami().user, reason }] : [],
    backup: await backupOf(world, facts),
    patience: patienceOf(world.file),
    timeout,
  })
  return withSignatureNote(world, plan)
}

async function chooseRelease(
  world: World,
  installed: InstalledPackage,
  wanted: string | undefined,
  anyPath: boolean,
): Promise<Release> {
  const { app, name, version } = installed
  const describe = (each: string) => describeRelease(anyCosmos(world), name, each)
  const { upgradesTo, newer, unclear } = await upgradesOf(world, installed)
  const to = wanted ?? upgradesTo[0] ?? newer[0]
  if (to === undefined || ![...newer, ...unclear].includes(to))
    throw refused(
      `${app} runs ${name} ${version}. Newer versions in the repositories: ${listSome(newer) || 'none'}.`,
      ...(unclear.length > 0
        ? [
            `version and release order disagree for ${listSome(unclear)}; if you know that one is newer, name it:  --to VERSION`,
          ]
        : []),
      see,
    )
  if (upgradesTo.includes(to) || anyPath) return describe(to)
  const steps = stepsTo(version, to, await mapParallel(newer, cosmosRequestsAtOnce, describe))
  const command = (step: string) => `dcosctl frameworks upgrade ${quoteIfNeeded(app)} --to ${quoteIfNeeded(step)}`
  if (steps.length > 0)
    throw refused(
      `${name} allows no direct step from ${version} to ${to}.`,
      ...steps.map((step, at) => `${at === 0 ? 'first' : 'then'}:  ${command(step)}`),
    )
  throw refused(
    `${name} allows no step from ${version} to ${to}, and the repositories have no way around.`,
    'add the versions in between:  dcos package repo add NAME URL',
    `or, if you know that it works:  ${command(to)} --accept undocumented-path --reason '…'`,
  )
}

/** Refuses to rename the framework, because a scheduler finds its state and volumes by that name. */
function refuseOtherName(current: Definition, wanted: Definition): void {
  const [before, after] = [current, wanted].map(app => labelOf(app, 'DCOS_PACKAGE_FRAMEWORK_NAME'))
  if (before && after !== undefined && serviceKey(before) !== serviceKey(after))
    throw refused(
      `The framework ${before} would be renamed to ${after}, and no longer find its data.`,
      'set its name, usually service.name, in a file with all your options:  --options FILE',
    )
}

/**
 * Describes each changed field, variable and label. Only numbers are shown with values; anything else may be secret.
 */
function differences(one: Definition, other: Definition, settings: MarathonSettings): ReadonlyMap<string, string> {
  const [before, after] = [asMarathonShows('app', one, settings), asMarathonShows('app', other, settings)]
  const entries = differingFields('app', one, other, settings).flatMap((field): [string, string][] => {
    const [a = {}, b = {}] = [before[field], after[field]]
    if (typeof a === 'number' && typeof b === 'number') return [[field, `${field} (${a} to ${b})`]]
    if (!isObject(a) || !isObject(b)) return [[field, field]]
    return Object.keys({ ...a, ...b })
      .filter(key => !key.startsWith('DCOS_PACKAGE_') && !isDeepStrictEqual(a[key], b[key]))
      .map(key => {
        const name = withoutLineBreaks(`${field}.${key}`)
        return [name, `${name}${key in a ? '' : ' (new)'}${key in b ? '' : ' (removed)'}`]
      })
  })
  return new Map(entries)
}
