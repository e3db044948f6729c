// The handler of each action, by name. A missing one is a compile error.

import { recordingWritten } from '../backup/copy/lost.ts'
import { recordingRemoval } from '../backup/copy/remove.ts'
import { takeBackup } from '../backup/create/take-backup.ts'
import { copyStopped, startAgain } from '../backup/objects/copy-stopped.ts'
import { discardUploads } from '../backup/prune/discard-uploads.ts'
import { removeBackup, removeNamedBackup } from '../backup/prune/remove-backup.ts'
import { removeLeftover } from '../backup/prune/remove-leftover.ts'
import { signBackup } from '../backup/sign/sign-backup.ts'
import type { World } from '../cluster/context/world.ts'
import type { Performers } from '../engine/ports.ts'
import { cancelDeployment } from '../operations/apps/cancel-deployment.ts'
import { putGroup, removeGroup } from '../operations/apps/deploy/change-group.ts'
import { putApp } from '../operations/apps/deploy/put-app.ts'
import { removeApp } from '../operations/apps/deploy/remove-app.ts'
import { returnToVersion } from '../operations/apps/deploy/return-to-version.ts'
import { scaleApp } from '../operations/apps/deploy/scale-app.ts'
import { startBeside } from '../operations/apps/deploy/start-beside.ts'
import { whenItFits } from '../operations/apps/deploy/when-it-fits.ts'
import { freeDisk } from '../operations/disk/free-disk.ts'
import { deleteServiceZnodes } from '../operations/frameworks/delete-service-znodes.ts'
import { destroyVolumesStep, unreserveStep } from '../operations/frameworks/free-agent.ts'
import { namingStuckPlan } from '../operations/frameworks/plans-complete.ts'
import { activateAgent, deactivateAgent, drainAgent } from '../operations/nodes/drain-agent.ts'
import { markAgentGone } from '../operations/nodes/mark-agent-gone.ts'
import { restoreExhibitorTls } from '../operations/nodes/reinstall/exhibitor-tls.ts'
import { installNode } from '../operations/nodes/reinstall/install-node.ts'
import { restartNode } from '../operations/nodes/restart-node.ts'
import { putJob, removeJob } from '../operations/restore/jobs/put-job.ts'
import { layLogImage } from '../operations/restore/replicated-log/lay-log-image.ts'
import { restoreSubtree } from '../operations/restore/subtree/restore-subtree.ts'
import { startAfterSwap } from '../operations/restore/swap/start-after-swap.ts'
import { stopForSwap } from '../operations/restore/swap/stop-for-swap.ts'
import { swapData } from '../operations/restore/swap/swap-data.ts'
import { layEmptyZookeeper } from '../operations/restore/zookeeper/lay-empty-zookeeper.ts'
import { layZookeeperImage } from '../operations/restore/zookeeper/lay-zookeeper-image.ts'
import { giveZookeeperUnit } from '../operations/restore/zookeeper/members-ready.ts'
import { copyBackupOfRun, takeSecondBackup } from '../operations/upgrade/backups.ts'
import { generateBundle, keepConfig, protectServedFiles, serveBundle } from '../operations/upgrade/bundle/steps.ts'
import { rehearseNode } from '../operations/upgrade/rehearsal/rehearse-node.ts'
import { upgradeNode } from '../operations/upgrade/upgrade-node.ts'
import type { Action } from '../plan/actions.ts'

export const performers: Performers<Action, World> = {
  'take-backup': recordingWritten(takeBackup),
  'take-second-backup': takeSecondBackup,
  'copy-backup': copyBackupOfRun,
  'copy-stopped': copyStopped,
  'start-again': startAgain,
  'protect-served-files': protectServedFiles,
  'keep-config': keepConfig,
  'generate-bundle': generateBundle,
  'serve-bundle': serveBundle,
  'restore-subtree': restoreSubtree,
  'upgrade-node': upgradeNode,
  'rehearse-node': rehearseNode,
  'restart-node': restartNode,
  'install-node': installNode,
  'restore-exhibitor-tls': restoreExhibitorTls,
  'drain-agent': drainAgent,
  'deactivate-agent': deactivateAgent,
  'activate-agent': activateAgent,
  'put-app': namingStuckPlan(whenItFits(putApp)),
  'put-group': whenItFits(putGroup),
  'remove-group': whenItFits(removeGroup),
  'remove-app': whenItFits(removeApp),
  'start-beside': whenItFits(startBeside),
  'scale-app': whenItFits(scaleApp),
  'cancel-deployment': cancelDeployment,
  'return-to-version': whenItFits(returnToVersion),
  'put-job': putJob,
  'remove-job': removeJob,
  'remove-backup': removeBackup,
  'remove-leftover': removeLeftover,
  'sign-backup': signBackup,
  'remove-named-backup': recordingRemoval(removeNamedBackup),
  'discard-uploads': discardUploads,
  'lay-zookeeper-image': layZookeeperImage,
  'lay-log-image': layLogImage,
  'lay-empty-zookeeper': layEmptyZookeeper,
  'give-zookeeper-unit': giveZookeeperUnit,
  'stop-for-swap': stopForSwap,
  'swap-data': swapData,
  'start-after-swap': startAfterSwap,
  'mark-agent-gone': markAgentGone,
  'destroy-volumes': destroyVolumesStep,
  unreserve: unreserveStep,
  'delete-service-znodes': deleteServiceZnodes,
  'free-disk': freeDisk,
}
