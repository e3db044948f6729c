// What a restore must know of an application that keeps its state in ZooKeeper.

import type { MissingFlag } from '../../../base/errors.ts'
import type { Suggestion } from '../../../base/text/suggestion.ts'
import type { ApplicationLayout } from '../../../formats/zookeeper/applications.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { ZnodeEdits } from '../../../plan/actions/restore.ts'
import type { Note } from '../../../plan/notes.ts'
import type { Risk } from '../../../plan/risks.ts'
import type { RestoreMode } from '../../../plan/types.ts'
import type { KafkaLogDirReport } from './kafka/replica-report.ts'

export interface ApplicationZnode {
  /** Undefined if our credentials may not read it. */
  readonly bytes: ByteString | undefined
  /** The same as UTF-8, for parsing. Binary data can differ and still have the same text. */
  readonly text: string | undefined
  readonly isEphemeral: boolean
  /** When its data was last written, in epoch milliseconds. 0 if unknown. */
  readonly mtimeMs: number
  /** The number of its next sequential child. */
  readonly counter?: number
}

/** The znodes of one installation, by their path below its root, such as `brokers/ids/1`. */
export type ApplicationZnodes = ReadonlyMap<string, ApplicationZnode>

export interface KnownInstallation {
  readonly root: string
  /** How to stop it. */
  readonly stop: string
}

/** One installation of an application, whose data a restore touches. */
export interface RestoredInstallation {
  /** The path below which it keeps its znodes. */
  readonly root: string
  /** How to stop it, if it is a part of the cluster. */
  readonly stopInstruction: string | undefined
  readonly backup: ApplicationZnodes
  /** Empty if ZooKeeper can't be read. */
  readonly live: ApplicationZnodes
  /** True if the members of ZooKeeper disagree about these znodes. */
  readonly isLiveDisputed: boolean
  /** `whole` replaces all of ZooKeeper. */
  readonly mode: RestoreMode | 'whole'
  /** True if the restored znodes are those of the moment when they were deleted, so that none that is newer is lost. */
  readonly bringsBackAll?: boolean | undefined
  /** True if this path below the root is part of the restore. The root itself is ''. */
  covers(relativePath: string): boolean
  /** The path below the root at which the restore begins; '' if it covers the root. */
  readonly restoreStartPath: string
}

/** The operator's choices, and the times against which they are checked. */
export interface ApplicationOptions {
  readonly isExact: boolean
  /** True if the restore asks the agents for their volumes. */
  readonly knowsAgents?: boolean
  /** True if the plan names the services that restart, from their tasks in Mesos. */
  readonly knowsTasks?: boolean
  readonly keepsKafkaMessages: boolean
  readonly kafkaLogDirReports: readonly KafkaLogDirReport[]
  readonly backupTimeMs: number
  readonly nowMs: number
}

export interface ApplicationRisk extends Risk {
  /** The ways to avoid the risk, then how to accept it. */
  readonly suggestions: readonly Suggestion[]
  /** The flag that the first of these ways needs, if a flag is all that it takes. */
  readonly safeFlag?: MissingFlag | undefined
}

export interface ApplicationFindings {
  readonly notes?: readonly Note[]
  readonly risks?: readonly ApplicationRisk[]
  /** What is written in place of the backup's bytes, with whole paths. */
  readonly edits?: Partial<ZnodeEdits>
  /** What to do after the restore. */
  readonly followUps?: readonly string[]
}

export interface Application extends Pick<ApplicationLayout, 'id' | 'name' | 'markerPaths'> {
  /** DC/OS' own installation, which needs no markers. */
  readonly dcosInstallation?: KnownInstallation
  /**
   * The znodes to read, where `*` is any name, and `#` any digit. All below the first name of a pattern counts as the
   * application's data.
   */
  readonly znodes: readonly string[]
  /** The patterns of the ephemeral znodes that its running servers have. */
  readonly serverZnodePatterns: readonly string[]
  /** Returns the name of the server that owns such a znode. */
  nameServer(serverZnodePath: string, installationZnodes: ApplicationZnodes): string
  /** The `--accept` values of the risks that `assess` finds. */
  readonly riskNames?: readonly string[]
  /** Set if a restore under running servers loses data, and is refused. */
  readonly mustBeStopped?: {
    /** What happens otherwise. */
    readonly reason: string
    /** False if this restore is harmless. By default none is. */
    isNeeded?(installation: RestoredInstallation): boolean
    /** False if the live znodes are not those that its servers would register in. */
    showsServers(installation: RestoredInstallation): boolean
    /** Returns the names of the backup's servers, if those begin with host and port. */
    listServersToAsk?(installation: RestoredInstallation): readonly string[]
    /** True if dcosctl has seen on their hosts that the backup's servers are stopped. */
    wasSeenStopped?(installation: RestoredInstallation, options: ApplicationOptions): boolean
    /** A znode that changes whenever its servers start. A plan that was made before that is void. */
    readonly startCounter?: string
  }
  /** True if the operator has listed what its servers have on their disks; with `backupZnodes`, for that installation. */
  hasListedDisks?(options: ApplicationOptions, backupZnodes?: ApplicationZnodes): boolean
  /** @throws DcosctlError REFUSED if this restore can't be made safe */
  assess(installations: readonly RestoredInstallation[], options: ApplicationOptions): readonly ApplicationFindings[]
}
