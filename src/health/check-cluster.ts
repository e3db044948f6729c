// Runs `dcosctl check`.

import { setTimeout as pause } from 'node:timers/promises'
import { wrongUsage } from '../base/errors.ts'
import type { Severity } from '../base/severity.ts'
import { points } from '../base/text/wrap.ts'
import type { Report } from '../cli/base-command.ts'
import { requireDcos } from '../cli/kinds.ts'
import { clusterFilePlaces, loadClusterFile } from '../cluster/config/load.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { isEnsemble } from '../cluster/context/kind.ts'
import { type ConfigFlag, loadConfig } from '../cluster/context/open-store.ts'
import { beginAgentLogins } from '../cluster/discovery/some-agents.ts'
import { withWorld, withWorldOf } from '../cluster/open.ts'
import { recordFreeSpace } from '../operations/disk/growth.ts'
import type { checkBeforeUpgrade } from '../runs/before-upgrade.ts'
import { causeLines, remediesOf } from './causes/say-causes.ts'
import { runHealthChecks, selectChecks } from './check.ts'
import { withCauses } from './check-causes.ts'
import { withGauges } from './gauges.ts'
import type { HealthCheck } from './health-check.ts'
import { historyFor } from './history-for.ts'
import { checkJson } from './json.ts'
import { checkMetrics, junitXml } from './machine-formats.ts'
import { withoutSecondTries } from './one-login.ts'
import { rebuildAdvice } from './rebuild-advice.ts'
import { checkFailure, checkTable, findingsPage, mildAdvice } from './report.ts'
import { sayStrictMode } from './say-strict-mode.ts'
import { waitForNextLook } from './second-look.ts'
import { findSilentFailures } from './silent-failures.ts'

interface CheckFlags extends ConfigFlag {
  readonly name: string | undefined
  readonly all: boolean
  readonly record: boolean
  readonly since: string | undefined
  /** Undefined if --fail-on was not passed. */
  readonly failOn: Severity | undefined
  readonly format: 'text' | 'prometheus' | 'junit'
  readonly scriptUrl: string | undefined
  readonly colours: boolean
}

/** Returns the kind of cluster in the cluster file, or undefined if it can't be loaded: --explain works without one. */
export const kindInFile = ({ config }: ConfigFlag): Promise<ClusterFile['kind']> =>
  loadClusterFile(clusterFilePlaces(config, process.env, process.cwd())).then(
    ({ file }) => file.kind,
    () => undefined,
  )

/**
 * Runs the selected health checks and returns the report.
 * @throws DcosctlError USAGE
 */
export async function checkCluster(flags: CheckFlags): Promise<Report<ReturnType<typeof checkJson>>> {
  const { name, all, format, colours } = flags
  const loading = loadConfig(flags)
  // Report an unknown check name before a missing cluster file.
  const kind = (await loading.catch(() => undefined))?.kind
  const chosen = selectChecks(name, all, flags.since !== undefined, kind)
  const hasBasics = chosen.some(({ isBasic }) => isBasic)
  // A basic check that is run by name fails at any severity, because scripts wait with `until dcosctl check
  // one-version`.
  const failOn = flags.failOn ?? (name !== undefined && hasBasics ? 'note' : 'error')
  return withWorldOf(await loading, async opened => {
    const world = all ? opened : withoutSecondTries(opened)
    const { cluster } = world.file
    if (flags.record || flags.since !== undefined) requireDcos(world.file, 'A history of numbers')
    const isDcos = !isEnsemble(world)
    const recorded = await historyFor(cluster.name, flags, process.env)
    const { history, gauges } =
      isDcos && all && format === 'prometheus' ? withGauges(recorded) : { history: recorded, gauges: [] }
    const asked = history.past.length > 0 || !all ? chosen : chosen.filter(({ overTime }) => !overTime)
    const run = (checks: readonly HealthCheck[]) =>
      runHealthChecks(world, checks, history, all ? waitForNextLook : undefined)
    if (name === undefined && hasBasics) beginAgentLogins(world)
    const looksForCauses = isDcos && name === undefined && hasBasics && format === 'text'
    const silentFailures = name === undefined && hasBasics && !all && format === 'text' ? findSilentFailures(world) : []
    const { checks, causes } = looksForCauses
      ? await withCauses(world, asked, run)
      : { checks: await run(asked), causes: [] }
    if (flags.record) await recordFreeSpace(world, [...world.nodes.keys()], process.env)

    const open = checks.filter(({ cause }) => isDcos && cause === undefined)
    const [advice, reason] = await Promise.all([rebuildAdvice(world, open), sayStrictMode(world, open)])
    const ending = checkFailure(cluster.name, checks, failOn, advice, reason, causes)
    // If checks failed, wait only a second for the backup store.
    const silent = await (ending ? Promise.race([silentFailures, pause(1000, [], { ref: false })]) : silentFailures)
    const pages = {
      prometheus: () => checkMetrics(cluster, checks, gauges),
      junit: () => junitXml(cluster.name, checks, failOn),
      text: () =>
        [
          ...causeLines([...causes, ...silent]),
          all ? findingsPage(checks, failOn, colours) : checkTable(checks, colours),
          ...(isDcos || all || ending ? [] : mildAdvice(checks, failOn, '\nWhat to do:')),
          ...(silent.length > 0 ? ['', 'About backups, try this:', ...points(remediesOf(silent))] : []),
        ].join('\n'),
    }
    return {
      text: pages[format](),
      json: checkJson(cluster, ending === undefined, checks, [...causes, ...silent]),
      ending,
    }
  })
}

/**
 * Runs `dcosctl check --before upgrade`.
 * @throws DcosctlError USAGE
 */
export async function checkBefore(flags: CheckFlags): ReturnType<typeof checkBeforeUpgrade> {
  if (flags.name !== undefined || flags.format !== 'text')
    throw wrongUsage(
      '--before takes no name of a check and no --format.',
      'for a script:  dcosctl check --before upgrade --json',
    )
  const before = await import('../runs/before-upgrade.ts')
  return withWorld(flags, world => {
    requireDcos(world.file, '--before upgrade')
    return before.checkBeforeUpgrade(world, flags.scriptUrl)
  })
}
