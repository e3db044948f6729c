// The handler of each action, by name. A missing one is a compile error.

import { withWrittenBackupRecord } from '../backup/copy/lost.ts'
import { withRemovalRecord } from '../backup/copy/remove.ts'
import { takeBackupHandler } from '../backup/create/take-backup.ts'
import { copyStoppedHandler, restartServiceHandler } from '../backup/objects/copy-stopped.ts'
import { discardUploadsHandler } from '../backup/prune/discard-uploads.ts'
import { removeBackupHandler, removeNamedBackupHandler } from '../backup/prune/remove-backup.ts'
import { removeIncompleteBackupHandler } from '../backup/prune/remove-leftover.ts'
import { signBackupHandler } from '../backup/sign/sign-backup.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { ActionHandlerMap } from '../engine/ports.ts'
import { cancelDeploymentHandler } from '../operations/apps/cancel-deployment.ts'
import { putGroupHandler, removeGroupHandler } from '../operations/apps/deploy/change-group.ts'
import { retryOnDeploymentLimit } from '../operations/apps/deploy/deployment-limit.ts'
import { putAppHandler } from '../operations/apps/deploy/put-app.ts'
import { removeAppHandler } from '../operations/apps/deploy/remove-app.ts'
import { returnToVersionHandler } from '../operations/apps/deploy/return-to-version.ts'
import { scaleAppHandler } from '../operations/apps/deploy/scale-app.ts'
import { startBesideHandler } from '../operations/apps/deploy/start-beside.ts'
import { freeDiskHandler } from '../operations/disk/free-disk.ts'
import { deleteServiceZnodesHandler } from '../operations/frameworks/delete-service-znodes.ts'
import { destroyVolumesHandler, unreserveHandler } from '../operations/frameworks/free-agent.ts'
import { withStuckPlanDetails } from '../operations/frameworks/plans-complete.ts'
import { activateAgentHandler, deactivateAgentHandler, drainAgentHandler } from '../operations/nodes/drain-agent.ts'
import { markAgentGoneHandler } from '../operations/nodes/mark-agent-gone.ts'
import { restoreExhibitorTlsHandler } from '../operations/nodes/reinstall/exhibitor-tls.ts'
import { installNodeHandler } from '../operations/nodes/reinstall/install-node.ts'
import { restartNodeHandler } from '../operations/nodes/restart-node.ts'
import { putJobHandler, removeJobHandler } from '../operations/restore/jobs/put-job.ts'
import { stageLogImageHandler } from '../operations/restore/replicated-log/stage-log-image.ts'
import { restoreSubtreeHandler } from '../operations/restore/subtree/restore-subtree.ts'
import { startAfterSwapHandler } from '../operations/restore/swap/start-after-swap.ts'
import { stopForSwapHandler } from '../operations/restore/swap/stop-for-swap.ts'
import { swapDataHandler } from '../operations/restore/swap/swap-data.ts'
import { installZookeeperUnitHandler } from '../operations/restore/zookeeper/members-ready.ts'
import { stageEmptyZookeeperHandler } from '../operations/restore/zookeeper/stage-empty-zookeeper.ts'
import { stageZookeeperImageHandler } from '../operations/restore/zookeeper/stage-zookeeper-image.ts'
import { copyRunBackupHandler, takeSecondBackupHandler } from '../operations/upgrade/backups.ts'
import {
  generateBundleHandler,
  keepConfigHandler,
  protectServedFilesHandler,
  serveBundleHandler,
} from '../operations/upgrade/bundle/steps.ts'
import { rehearseNodeHandler } from '../operations/upgrade/rehearsal/rehearse-node.ts'
import { upgradeNodeHandler } from '../operations/upgrade/upgrade-node.ts'
import type { Action } from '../plan/actions.ts'

export const actionHandlers: ActionHandlerMap<Action, ClusterContext> = {
  'take-backup': withWrittenBackupRecord(takeBackupHandler),
  'take-second-backup': takeSecondBackupHandler,
  'copy-backup': copyRunBackupHandler,
  'copy-stopped': copyStoppedHandler,
  'start-again': restartServiceHandler,
  'protect-served-files': protectServedFilesHandler,
  'keep-config': keepConfigHandler,
  'generate-bundle': generateBundleHandler,
  'serve-bundle': serveBundleHandler,
  'restore-subtree': restoreSubtreeHandler,
  'upgrade-node': upgradeNodeHandler,
  'rehearse-node': rehearseNodeHandler,
  'restart-node': restartNodeHandler,
  'install-node': installNodeHandler,
  'restore-exhibitor-tls': restoreExhibitorTlsHandler,
  'drain-agent': drainAgentHandler,
  'deactivate-agent': deactivateAgentHandler,
  'activate-agent': activateAgentHandler,
  'put-app': withStuckPlanDetails(retryOnDeploymentLimit(putAppHandler)),
  'put-group': retryOnDeploymentLimit(putGroupHandler),
  'remove-group': retryOnDeploymentLimit(removeGroupHandler),
  'remove-app': retryOnDeploymentLimit(removeAppHandler),
  'start-beside': retryOnDeploymentLimit(startBesideHandler),
  'scale-app': retryOnDeploymentLimit(scaleAppHandler),
  'cancel-deployment': cancelDeploymentHandler,
  'return-to-version': retryOnDeploymentLimit(returnToVersionHandler),
  'put-job': putJobHandler,
  'remove-job': removeJobHandler,
  'remove-backup': removeBackupHandler,
  'remove-leftover': removeIncompleteBackupHandler,
  'sign-backup': signBackupHandler,
  'remove-named-backup': withRemovalRecord(removeNamedBackupHandler),
  'discard-uploads': discardUploadsHandler,
  'lay-zookeeper-image': stageZookeeperImageHandler,
  'lay-log-image': stageLogImageHandler,
  'lay-empty-zookeeper': stageEmptyZookeeperHandler,
  'give-zookeeper-unit': installZookeeperUnitHandler,
  'stop-for-swap': stopForSwapHandler,
  'swap-data': swapDataHandler,
  'start-after-swap': startAfterSwapHandler,
  'mark-agent-gone': markAgentGoneHandler,
  'destroy-volumes': destroyVolumesHandler,
  unreserve: unreserveHandler,
  'delete-service-znodes': deleteServiceZnodesHandler,
  'free-disk': freeDiskHandler,
}
