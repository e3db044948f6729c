// Upgrades one package, such as Kafka: takes a backup, deploys the new scheduler, waits for its rollout.

import { suggest } from '../src/base/text/suggestion.ts'
import type { CosmosPackageSource } from '../src/plan/actions/app.ts'
import { gate, nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { ClusterFactsWithoutAgents } from '../src/plan/facts/facts.ts'
import { toLoss } from '../src/plan/losses.ts'
import { changeNote, listNote, lossNote, type Note, toPlanNotes, wayBackNote } from '../src/plan/notes.ts'
import type { AcceptedRisk, GateTiming } from '../src/plan/types.ts'
import { buildBackupSteps } from './backup.ts'
import { resumablePlanFields } from './common.ts'
import { oneMesosLeaderGate, zookeeperQuorumGate } from './gates.ts'

const editsLoss = 'the loss of changes that were made in Marathon'

export interface PackageUpgradeOptions {
  readonly id: string
  readonly oldPackageVersion: string
  /** The app's version in Marathon when the plan is made. */
  readonly oldAppVersion: string | null
  readonly source: CosmosPackageSource
  readonly changedFields: readonly string[]
  /** Fields that were changed directly in Marathon instead of through options; undefined if unknown. */
  readonly lost: readonly string[] | undefined
  /** The names of the stored package options that the new version does not have. */
  readonly ignoredOptions: readonly string[]
  readonly canGoBack: boolean
  readonly hasPlans: { readonly before: boolean; readonly after: boolean }
  readonly extraNotes: readonly string[]
  readonly accepted: readonly AcceptedRisk[]
  readonly backupOptions: Parameters<typeof buildBackupSteps>[0]
  readonly timeouts: { readonly cluster: GateTiming; readonly agent: GateTiming }
  /** The timeout in seconds for the service's own deployment plan. */
  readonly timeoutSeconds: number
}

export function buildPackageUpgradePlan(facts: ClusterFactsWithoutAgents, options: PackageUpgradeOptions): DcosPlan {
  const { id, oldPackageVersion, oldAppVersion, source, hasPlans, timeouts, ignoredOptions } = options
  const { name, version } = source.package
  const masterNames = facts.masters.map(master => master.name)
  const { frameworkId, apps } = facts.marathon
  const baseline = { frameworkId, agents: [], apps: apps.filter(candidate => candidate.id !== id) }
  const buildHealthyGate = (timing: GateTiming) =>
    gate('healthy', `${id} is healthy`, { type: 'apps-settled', apps: [id], pods: [] }, timing)
  const buildPlansCompleteGate = (timing: GateTiming) =>
    gate('plans', `${id} has deployed all its tasks`, { type: 'plans-complete', app: id }, timing)
  return {
    ...resumablePlanFields('upgrade-package', { name: facts.cluster.name, id: facts.cluster.id }),
    title: `Upgrade ${id} in ${facts.cluster.name} from ${name} ${oldPackageVersion} to ${version}`,
    notes: toPlanNotes([
      ...(ignoredOptions.length > 0
        ? [
            listNote(
              'loss',
              `${name} ${version} does not have these of your options, so they lose their effect`,
              ignoredOptions,
            ),
          ]
        : []),
      ...buildNotes(options),
    ]),
    accepted: options.accepted,
    stages: nonEmptyStages(
      stage('preflight', `Check the cluster and ${id}`, [
        zookeeperQuorumGate(masterNames, timeouts.cluster),
        oneMesosLeaderGate(masterNames, timeouts.cluster),
        gate(
          'one-version',
          'All masters run the same version',
          { type: 'one-version', nodes: masterNames },
          timeouts.cluster,
        ),
        ...(hasPlans.before ? [buildPlansCompleteGate(timeouts.cluster)] : []),
        buildHealthyGate(timeouts.cluster),
      ]),
      stage('backup', 'Take a backup', buildBackupSteps(options.backupOptions, timeouts.cluster)),
      // Never roll back automatically: the new version may already have converted its data.
      stage('package', `Upgrade ${id}`, [
        step('deploy', `Deploy ${name} ${version}`, {
          type: 'put-app',
          kind: 'app',
          id,
          source,
          was: oldAppVersion,
          within: timeouts.agent.within,
        }),
        ...(hasPlans.after ? [buildPlansCompleteGate({ ...timeouts.agent, within: options.timeoutSeconds })] : []),
        buildHealthyGate(timeouts.agent),
        gate('as-before', 'Other apps are as healthy as before', { type: 'as-before', baseline }, timeouts.agent),
      ]),
    ),
  }
}

function buildNotes(upgradeOptions: PackageUpgradeOptions): readonly Note[] {
  const { id, oldPackageVersion, source, changedFields, lost, ignoredOptions, canGoBack, extraNotes } = upgradeOptions
  return omitFalse<Note>(
    changeNote(`Changes in its definition: ${changedFields.join(', ') || "only the package's labels"}.`),
    source.options
      ? `The options in ${source.options.file} replace all stored ones.`
      : `It keeps its ${ignoredOptions.length > 0 ? 'other ' : ''}stored options.`,
    lost === undefined
      ? lossNote(
          `If you changed ${id} directly in Marathon, that is lost. dcosctl can't tell: Cosmos did not render ${oldPackageVersion} as it was installed.`,
          [toLoss(editsLoss, 'unknown')],
        )
      : lost.length > 0 &&
          lossNote(`Changed directly in Marathon, and lost unless you set it with --options: ${lost.join(', ')}.`, [
            toLoss(editsLoss, lost),
          ]),
    ...extraNotes,
    'The backup contains its old definition, its options and its state in ZooKeeper, but not the data on its volumes.',
    canGoBack
      ? wayBackNote(suggest`To go back:  dcosctl restore BACKUP --only ${`marathon:${id}`} --how overwrite`)
      : wayBackNote(`Point of no return: ${source.package.version} allows no downgrade to ${oldPackageVersion}.`),
  )
}
