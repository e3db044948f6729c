// All actions by name. A missing one does not compile.

import { markAgentGone } from '../agents/mark-agent-gone.ts'
import { cancelDeployment } from '../apps/cancel-deployment.ts'
import { putGroup, removeGroup } from '../apps/deploy/change-group.ts'
import { putApp } from '../apps/deploy/put-app.ts'
import { removeApp } from '../apps/deploy/remove-app.ts'
import { returnToVersion } from '../apps/deploy/return-to-version.ts'
import { scaleApp } from '../apps/deploy/scale-app.ts'
import { startBeside } from '../apps/deploy/start-beside.ts'
import { whenItFits } from '../apps/deploy/when-it-fits.ts'
import { copyStopped, startAgain } from '../backup/objects/copy-stopped.ts'
import { takeBackup } from '../backup/take-backup.ts'
import { recordingWritten } from '../copies/lost.ts'
import { recordingRemoval } from '../copies/remove.ts'
import { freeDisk } from '../disk/free-disk.ts'
import type { Performers } from '../engine/ports.ts'
import { deleteServiceZnodes } from '../frameworks/delete-service-znodes.ts'
import { destroyVolumesStep, unreserveStep } from '../frameworks/free-agent.ts'
import { namingStuckPlan } from '../frameworks/plans-complete.ts'
import { activateAgent, deactivateAgent, drainAgent } from '../nodes/drain-agent.ts'
import { restoreExhibitorTls } from '../nodes/reinstall/exhibitor-tls.ts'
import { installNode } from '../nodes/reinstall/install-node.ts'
import { restartNode } from '../nodes/restart-node.ts'
import type { Action } from '../plan/actions.ts'
import { discardUploads } from '../prune/discard-uploads.ts'
import { removeBackup, removeNamedBackup } from '../prune/remove-backup.ts'
import { removeLeftover } from '../prune/remove-leftover.ts'
import { putJob, removeJob } from '../restore/jobs/put-job.ts'
import { layLogImage } from '../restore/replicated-log/lay-log-image.ts'
import { restoreSubtree } from '../restore/subtree/restore-subtree.ts'
import { startAfterSwap } from '../restore/swap/start-after-swap.ts'
import { stopForSwap } from '../restore/swap/stop-for-swap.ts'
import { swapData } from '../restore/swap/swap-data.ts'
import { layEmptyZookeeper } from '../restore/zookeeper/lay-empty-zookeeper.ts'
import { layZookeeperImage } from '../restore/zookeeper/lay-zookeeper-image.ts'
import { giveZookeeperUnit } from '../restore/zookeeper/members-ready.ts'
import { copyBackupOfRun, takeSecondBackup } from '../upgrade/backups.ts'
import { generateBundle, keepConfig, protectServedFiles, serveBundle } from '../upgrade/bundle/steps.ts'
import { rehearseNode } from '../upgrade/rehearsal/rehearse-node.ts'
import { upgradeNode } from '../upgrade/upgrade-node.ts'
import { signBackup } from '../verify/sign-backup.ts'
import type { World } from '../world/world.ts'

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
