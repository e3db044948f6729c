// The table of runbooks: their names, and how the runs of each are treated differently.

import type { z } from 'zod'
import { type ShellCommand, type Suggestion, shell, suggest } from '../base/text/suggestion.ts'
import { singleLineSchema } from './values.ts'

interface FailureTexts {
  readonly message: string
  readonly state: string
  readonly again: ShellCommand
}

interface RunbookTraits {
  /** The messages for a run that failed, or `pauses` if its plans have `onFailure: 'pause'`. */
  readonly failure: FailureTexts | 'pauses'
  /** What a run is called in a sentence, if not by the name of its runbook. */
  readonly runNoun?: string
  /** The consequences of abandoning a run, for an operator who can't wait for it. */
  readonly abandonNote?: string
  /** Suggestions after a run has finished. */
  readonly followUpSuggestions?: readonly Suggestion[]
  /** What its swap does, unless it restores the data of all masters. */
  readonly swapEffect?: 'empties-log' | 'rebuilds-master' | 'rebuilds-member'
  /** It only takes a backup, and so is repeated instead of resumed. */
  readonly isBackup?: true
  /** `check` still tries to plan a backup while such a run holds the lock. */
  readonly allowsBackup?: true
  /** It is what ends an outage, so it does not wait for a ZooKeeper that does not run. */
  readonly endsOutage?: true
  /** The masters are new: they may have another cluster id, and have lost the counter of fencing tokens. */
  readonly replacesMasters?: true
  /** Services stay stopped while it is paused. */
  readonly holdsServices?: true
  /** A node takes longer than for a restart, and earlier backups don't fit it afterwards. */
  readonly installsDcosVersion?: true
  /** It changes the masters' version, so a window lets all of them go, or none. */
  readonly mastersGoTogether?: true
  /** A node takes as long as the operator's command and a boot. */
  readonly patchesHosts?: true
  readonly isAlwaysNodeByNode?: true
  /** On DC/OS, it asks all the way whether the cluster is still healthy. */
  readonly hasRolloutGates?: true
  /** It stops the members of an ensemble, one after the other. */
  readonly restartsMembers?: true
  /** The runbook may repair an unhealthy node, so that node need not be healthy first. */
  readonly repairsNodes?: true
  /** It goes node by node, but without the cluster file's limits, zones and hooks. */
  readonly ignoresRolloutSettings?: true
  readonly hasRollback?: true
  /** It keeps ZooKeeper's old data, which `run rollback` restores if the run is named. */
  readonly keepsZookeeperData?: true
  /** `run rollback` undoes it only if it is named. */
  readonly changesSettings?: true
  /** While it lasts, the lists on the members' disks differ from the cluster file. Its own gates check them. */
  readonly changesMembers?: true
}

const backupFailureTexts: FailureTexts = {
  message: 'The backup failed',
  state: 'No service is left stopped. Earlier backups are unchanged.',
  again: shell`dcosctl backup`,
}

const runbooks = {
  backup: { failure: backupFailureTexts, isBackup: true, allowsBackup: true },
  prune: {
    failure: {
      message: 'Pruning failed',
      state: 'Some backups may have been deleted already; all others are unchanged. The next prune continues.',
      again: shell`dcosctl backup prune`,
    },
    allowsBackup: true,
  },
  'sign-backup': {
    failure: {
      message: 'The backup is not signed',
      state: 'It is as it was.',
      again: shell`dcosctl backup sign NAME --reason '…'`,
    },
  },
  'remove-named-backup': {
    failure: {
      message: 'The removal has not finished',
      state: 'Unless the deletion had begun, the backup is unchanged.',
      again: shell`dcosctl backup remove NAME --reason '…'`,
    },
  },

  restore: { failure: 'pauses' },
  'restore-zookeeper': { failure: 'pauses', keepsZookeeperData: true },
  'restore-ensemble': { failure: 'pauses', endsOutage: true, keepsZookeeperData: true },
  'restore-replicated-log': { failure: 'pauses' },
  'restore-etcd': { failure: 'pauses' },
  'restore-iam': { failure: 'pauses' },
  'restore-marathon': { failure: 'pauses' },
  'restore-metronome': { failure: 'pauses' },
  'empty-replicated-log': { failure: 'pauses', swapEffect: 'empties-log' },
  'rebuild-zookeeper': { failure: 'pauses', swapEffect: 'rebuilds-master' },
  'rebuild-member': { failure: 'pauses', swapEffect: 'rebuilds-member' },
  'write-snapshot': { failure: 'pauses', runNoun: 'repair' },
  recover: {
    failure: 'pauses',
    runNoun: 'recovery',
    endsOutage: true,
    replacesMasters: true,
    holdsServices: true,
    followUpSuggestions: [
      suggest`see whether all apps are healthy:  dcosctl status`,
      suggest`take a new backup:  dcosctl backup`,
    ],
  },

  'prepare-upgrade': {
    failure: {
      message: 'The upgrade is not prepared',
      state: 'No node was changed, and new nodes get the same bundle as before.',
      again: shell`dcosctl upgrade prepare --to VERSION --installer PATH`,
    },
  },
  'rehearse-upgrade': {
    failure: {
      message: 'The rehearsal did not come to its end',
      state: 'Nothing was stopped or installed.',
      again: shell`dcosctl upgrade --rehearse`,
    },
    runNoun: 'rehearsal',
  },
  upgrade: {
    failure: 'pauses',
    installsDcosVersion: true,
    mastersGoTogether: true,
    hasRolloutGates: true,
    followUpSuggestions: [suggest`see which packages to upgrade:  dcosctl frameworks upgrade`],
    abandonNote:
      'If this is urgent, abandon the upgrade: each node keeps the version that it has now, and `dcosctl upgrade` does the rest later.',
  },
  reconfigure: {
    failure: 'pauses',
    hasRolloutGates: true,
    abandonNote:
      'If this is urgent, abandon it: each node keeps the configuration that it has now, and `dcosctl upgrade` does the rest later.',
  },
  'finish-upgrade': {
    failure: {
      message: 'The files were not all exchanged',
      state: 'New nodes may still get the old bundle.',
      again: shell`dcosctl upgrade finish`,
    },
  },
  'upgrade-ensemble': { failure: 'pauses', restartsMembers: true, endsOutage: true, hasRollback: true },
  'roll-back-ensemble': { failure: 'pauses', endsOutage: true },
  'check-members': {
    failure: { message: 'The ensemble is not healthy', state: 'Nothing was changed.', again: shell`dcosctl status` },
  },

  'restart-members': { failure: 'pauses', restartsMembers: true, endsOutage: true },
  'configure-members': {
    failure: 'pauses',
    restartsMembers: true,
    runNoun: 'change of settings',
    endsOutage: true,
    changesSettings: true,
  },
  'change-membership': {
    failure: 'pauses',
    restartsMembers: true,
    runNoun: 'change of members',
    endsOutage: true,
    changesMembers: true,
  },
  // These two plans have no `rolling` if Mesos had lost all agents.
  'restart-nodes': {
    failure: 'pauses',
    isAlwaysNodeByNode: true,
    hasRolloutGates: true,
    repairsNodes: true,
  },
  'maintain-nodes': {
    failure: 'pauses',
    runNoun: 'maintenance',
    patchesHosts: true,
    isAlwaysNodeByNode: true,
    hasRolloutGates: true,
  },
  'restart-service': {
    failure: {
      message: 'The restart did not succeed',
      state: 'No other service was touched.',
      again: shell`dcosctl status`,
    },
  },
  'reinstall-node': { failure: 'pauses', hasRolloutGates: true, repairsNodes: true },
  'drain-agents': { failure: 'pauses', ignoresRolloutSettings: true },
  'activate-agents': { failure: 'pauses' },
  'forget-agent': {
    failure: {
      message: 'The agent was not removed',
      state: 'Nothing else was changed.',
      again: shell`dcosctl agent forget ID`,
    },
  },
  'free-disk': { failure: 'pauses' },
  'free-member-disks': {
    failure: {
      message: 'Freeing disk space failed',
      state: 'Some old files may have been deleted already. The newest snapshots and their logs are unchanged.',
      again: shell`dcosctl disk --prune`,
    },
    endsOutage: true,
  },

  'apply-apps': { failure: 'pauses' },
  'roll-back-app': { failure: 'pauses' },
  'cancel-deployment': {
    failure: {
      message: 'Cancelling did not succeed',
      state: 'What Marathon has begun, it continues.',
      again: shell`dcosctl status`,
    },
  },
  'upgrade-package': { failure: 'pauses' },
  'clean-up-framework': { failure: 'pauses' },
} satisfies Record<string, RunbookTraits>

export type RunbookName = keyof typeof runbooks

/** A name that was read from a journal or a saved plan. Another release may have written one that is not in the table. */
export const storedRunbookNameSchema = singleLineSchema.brand('StoredRunbookName')
export type StoredRunbookName = z.output<typeof storedRunbookNameSchema>

const traitsByName: ReadonlyMap<string, RunbookTraits> = new Map(Object.entries(runbooks))

/** Returns the row for a plan or a lock. An unknown runbook has no traits. */
export const getRunbookTraits = ({ runbook }: { readonly runbook: string }): Partial<RunbookTraits> =>
  traitsByName.get(runbook) ?? {}

/** Returns the messages for a run that failed. An unknown runbook gets those of a backup. */
export function getFailureTexts(plan: { readonly runbook: string }): FailureTexts {
  const { failure } = getRunbookTraits(plan)
  return failure === undefined || failure === 'pauses' ? backupFailureTexts : failure
}

/** Goes by the name instead of the table, so that the lock of a newer release's restore counts too. */
export const isRestoreRunbook = (runbookName: string): boolean => runbookName.startsWith('restore')
