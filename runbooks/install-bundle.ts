// Prepares the install bundle before an upgrade, and serves it to new nodes afterwards.

import type { Action, ActionOf } from '../src/plan/actions.ts'
import { nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { changeNote, type Note, toPlanNotes } from '../src/plan/notes.ts'
import { type Risk, riskNote } from '../src/plan/risks.ts'
import type { Step } from '../src/plan/types.ts'
import { getReleaseNotesForUpgrade } from './upgrade-notes.ts'

export interface PrepareBundleOptions extends Pick<DcosPlan, 'cluster'> {
  readonly risks?: readonly Risk[]
  readonly bundle: Omit<ActionOf<'generate-bundle'>, 'type'>
  /** The name under which the current configuration is saved in genconf. */
  readonly savedConfigName: string
  /** The names of the changed settings. Values are left out because they may be secrets. */
  readonly changedKeys: readonly string[]
  readonly warnings: readonly string[]
}

/**
 * Returns the step that makes the bootstrap host's served files read-only for other users. The installer leaves its
 * folders with mode 0777 (dcos/dcos gen/util.py), and root must not write into such folders.
 */
const protectServedFiles = (genconf: string): Step<Action> =>
  step('protect', 'Make the served files read-only for other users', { type: 'protect-served-files', genconf })

export function buildPrepareBundlePlan(options: PrepareBundleOptions): DcosPlan {
  const { cluster, bundle, savedConfigName, changedKeys, warnings, risks = [] } = options
  const { master: masterName, genconf, from, to } = bundle
  return {
    format: 1,
    runbook: 'prepare-upgrade',
    lock: 'changing',
    // End instead of pausing: a corrected config.yaml needs a new plan, and nothing is down.
    onFailure: 'end',
    cluster,
    title:
      from === to
        ? `Prepare a new configuration of DC/OS ${to} for ${cluster.name}`
        : `Prepare the upgrade of ${cluster.name} from DC/OS ${from} to ${to}`,
    notes: toPlanNotes(
      omitFalse<Note>(
        changeNote('No node is changed. New nodes get the old bundle until the upgrade is over.'),
        changedKeys.length > 0 && changeNote(`config.yaml changes these settings: ${changedKeys.join(', ')}.`),
        ...risks.map(riskNote),
        ...warnings,
        ...getReleaseNotesForUpgrade(from, to),
      ),
    ),
    accepted: [],
    stages: nonEmptyStages(
      stage('bundle', 'Prepare the bundle on the bootstrap host', [
        protectServedFiles(genconf),
        step('keep-config', 'Keep the configuration that runs now', {
          type: 'keep-config',
          master: masterName,
          genconf,
          name: savedConfigName,
        }),
        step('generate', 'Generate the bundle', { type: 'generate-bundle', ...bundle }),
      ]),
    ),
  }
}

export interface BundleLocation {
  readonly genconf: string
  readonly name: string
}

export const buildServeBundleSteps = ({ genconf, name }: BundleLocation): readonly Step<Action>[] => [
  // Make the served files read-only again: somebody may have run the installer by hand since the bundle was prepared.
  protectServedFiles(genconf),
  step('serve-bundle', 'Serve the new bundle to new nodes', { type: 'serve-bundle', genconf, bundle: name }),
]

export const buildFinishUpgradePlan = (
  clusterNameAndId: DcosPlan['cluster'],
  location: BundleLocation,
  dcosVersion: string,
): DcosPlan => ({
  format: 1,
  runbook: 'finish-upgrade',
  // Take only the reading lock: a paused upgrade may be waiting for an agent to be replaced.
  lock: 'reading',
  onFailure: 'end',
  cluster: clusterNameAndId,
  title: `Serve DC/OS ${dcosVersion} to new nodes of ${clusterNameAndId.name}`,
  notes: [],
  accepted: [],
  stages: nonEmptyStages(stage('bundle', 'Exchange the files on the bootstrap host', buildServeBundleSteps(location))),
})
