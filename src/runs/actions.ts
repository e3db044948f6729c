// The handler of each action, by name. A missing one is a compile error.

import { withRecordingOfWrittenBackup } from '../backup/copy/lost-backups.ts'
import { withRecordingOfBackupRemoval } from '../backup/copy/remove.ts'
import { takeBackupHandler } from '../backup/create/take-backup.ts'
import { copyStoppedHandler, startAgainHandler } from '../backup/objects/stop-copy-restart.ts'
import { discardUploadsHandler } from '../backup/prune/discard-uploads.ts'
import { removeBackupHandler, removeLeftoverHandler, removeNamedBackupHandler } from '../backup/prune/remove-backup.ts'
import { signBackupHandler } from '../backup/sign/sign-backup.ts'
import type { ActionHandler, ClusterContext } from '../cluster/context/cluster-context.ts'
import { recordNodeFacts } from '../cluster/discovery/node-records.ts'
import type { ActionHandlerMap } from '../engine/ports.ts'
import { cancelDeploymentHandler } from '../operations/apps/cancel-deployment.ts'
import { removeAppHandler, returnToVersionHandler, scaleAppHandler } from '../operations/apps/deploy/change-app.ts'
import { putGroupHandler, removeGroupHandler } from '../operations/apps/deploy/change-group.ts'
import { retryOnDeploymentLimit } from '../operations/apps/deploy/deployment-limit.ts'
import { putAppHandler } from '../operations/apps/deploy/put-app.ts'
import { startBesideHandler } from '../operations/apps/deploy/start-beside.ts'
import { freeDiskHandler } from '../operations/disk/free-disk.ts'
import { deleteServiceZnodesHandler } from '../operations/frameworks/delete-service-znodes.ts'
import { destroyVolumesHandler, unreserveHandler } from '../operations/frameworks/free-reserved-resources.ts'
import { addSdkPlanStateToStallErrors } from '../operations/frameworks/plans-complete-gate.ts'
import { rebootNodeHandler, runCommandHandler } from '../operations/maintain/steps.ts'
import { editClusterFileHandler } from '../operations/members/cluster-file.ts'
import { copyInstallationHandler, installZookeeperHandler } from '../operations/members/membership/install.ts'
import { reconfigHandler } from '../operations/members/membership/reconfig.ts'
import { retireServerHandler, setServerListHandler } from '../operations/members/membership/steps.ts'
import {
  addSettingsHandler,
  configureMemberHandler,
  rehearseMemberHandler,
  removeSettingsHandler,
  restartMemberHandler,
  runInstallCommandHandler,
  stageArchiveHandler,
  stopEmptyServerHandler,
  switchProgramsHandler,
} from '../operations/members/steps.ts'
import { activateAgentHandler, deactivateAgentHandler, drainAgentHandler } from '../operations/nodes/drain-agent.ts'
import { markAgentGoneHandler } from '../operations/nodes/mark-agent-gone.ts'
import { restoreExhibitorTlsHandler } from '../operations/nodes/reinstall/exhibitor-tls.ts'
import { installNodeHandler } from '../operations/nodes/reinstall/install-node.ts'
import { retireIamMemberHandler } from '../operations/nodes/reinstall/retire-iam-member.ts'
import { restartNodeHandler } from '../operations/nodes/restart-node-services.ts'
import { saveMasterDataHandler } from '../operations/recover/master-data.ts'
import { writeMasterListHandler } from '../operations/recover/master-list.ts'
import {
  holdMasterHandler,
  prepareDataFoldersHandler,
  releaseServicesHandler,
  resetClusterIdHandler,
} from '../operations/recover/node-steps.ts'
import { putDataInPlaceHandler } from '../operations/recover/put-data-in-place.ts'
import { restoreMasterFilesHandler } from '../operations/recover/restore-master-files.ts'
import { laySurvivorDataHandler } from '../operations/recover/stage-survivor-data.ts'
import { restartCalicoHandler } from '../operations/restore/etcd/calico.ts'
import { restoreEtcdV2KeysHandler } from '../operations/restore/etcd/restore-v2-keys.ts'
import { layEtcdImageHandler } from '../operations/restore/etcd/stage-etcd-data.ts'
import { reloadIamHandler, restoreIamHandler, saveIamHandler } from '../operations/restore/iam/steps.ts'
import { putJobHandler, removeJobHandler } from '../operations/restore/jobs/put-job.ts'
import { layLogImageHandler } from '../operations/restore/replicated-log/stage-replicated-logs.ts'
import { restoreSubtreeHandler } from '../operations/restore/subtree/restore-subtree.ts'
import { startAfterSwapHandler } from '../operations/restore/swap/start-after-swap.ts'
import { stopForSwapHandler } from '../operations/restore/swap/stop-for-swap.ts'
import { swapDataHandler } from '../operations/restore/swap/swap-data.ts'
import { giveZookeeperUnitHandler } from '../operations/restore/zookeeper/members-ready-gate.ts'
import { layEmptyZookeeperHandler } from '../operations/restore/zookeeper/stage-empty-zookeeper.ts'
import { layZookeeperImageHandler } from '../operations/restore/zookeeper/stage-zookeeper-data.ts'
import { writeSnapshotHandler } from '../operations/restore/zookeeper/write-snapshot.ts'
import { copyBackupHandler, takeSecondBackupHandler } from '../operations/upgrade/backups.ts'
import {
  generateBundleHandler,
  keepConfigHandler,
  protectServedFilesHandler,
  serveBundleHandler,
} from '../operations/upgrade/bundle/steps.ts'
import { rehearseNodeHandler } from '../operations/upgrade/rehearsal/rehearse-node.ts'
import { upgradeNodeHandler } from '../operations/upgrade/upgrade-node.ts'
import type { Action, ActionOf } from '../plan/actions.ts'
import type { NodeName } from '../plan/types.ts'
import { runHookHandler } from './rollout/hooks.ts'

/** Records the facts of nodes before a step takes their services down, so that a pause can say what has changed. */
export const withNodeFactsRecorded = <D extends Action['do']>(
  wrappedHandler: ActionHandler<D>,
  getActionNodes: (action: ActionOf<D>) => readonly NodeName[],
): ActionHandler<D> => ({
  ...wrappedHandler,
  async perform(action, ctx, stepContext) {
    if (ctx.stateFolder !== undefined) await Promise.all(getActionNodes(action).map(node => recordNodeFacts(ctx, node)))
    return wrappedHandler.perform(action, ctx, stepContext)
  },
})

export const actionHandlers: ActionHandlerMap<Action, ClusterContext> = {
  'take-backup': withRecordingOfWrittenBackup(takeBackupHandler),
  'take-second-backup': takeSecondBackupHandler,
  'copy-backup': copyBackupHandler,
  'copy-stopped': copyStoppedHandler,
  'start-again': startAgainHandler,
  'protect-served-files': protectServedFilesHandler,
  'keep-config': keepConfigHandler,
  'generate-bundle': generateBundleHandler,
  'serve-bundle': serveBundleHandler,
  'restore-subtree': restoreSubtreeHandler,
  'upgrade-node': withNodeFactsRecorded(upgradeNodeHandler, ({ node }) => [node]),
  'rehearse-node': rehearseNodeHandler,
  'restart-node': withNodeFactsRecorded(restartNodeHandler, ({ node }) => [node]),
  'configure-member': withNodeFactsRecorded(configureMemberHandler, ({ node }) => [node]),
  'install-zookeeper': installZookeeperHandler,
  'copy-installation': copyInstallationHandler,
  'set-server-list': setServerListHandler,
  reconfig: reconfigHandler,
  'retire-server': retireServerHandler,
  'edit-cluster-file': editClusterFileHandler,
  'restart-member': withNodeFactsRecorded(restartMemberHandler, ({ node }) => [node]),
  'write-snapshot': writeSnapshotHandler,
  'stop-empty-server': stopEmptyServerHandler,
  'run-command': withNodeFactsRecorded(runCommandHandler, ({ node }) => [node]),
  'reboot-node': rebootNodeHandler,
  'run-hook': runHookHandler,
  'stage-archive': stageArchiveHandler,
  'rehearse-member': rehearseMemberHandler,
  'switch-programs': withNodeFactsRecorded(switchProgramsHandler, ({ node }) => [node]),
  'run-install-command': withNodeFactsRecorded(runInstallCommandHandler, ({ node }) => [node]),
  'add-settings': addSettingsHandler,
  'remove-settings': removeSettingsHandler,
  'install-node': withNodeFactsRecorded(installNodeHandler, ({ node }) => [node]),
  'restore-exhibitor-tls': restoreExhibitorTlsHandler,
  'retire-iam-member': retireIamMemberHandler,
  'hold-master': holdMasterHandler,
  'release-services': releaseServicesHandler,
  'save-master-data': saveMasterDataHandler,
  'restore-master-files': restoreMasterFilesHandler,
  'prepare-data-folders': prepareDataFoldersHandler,
  'lay-survivor-data': laySurvivorDataHandler,
  'put-data-in-place': putDataInPlaceHandler,
  'reset-cluster-id': resetClusterIdHandler,
  'write-master-list': writeMasterListHandler,
  'drain-agent': drainAgentHandler,
  'deactivate-agent': deactivateAgentHandler,
  'activate-agent': activateAgentHandler,
  'put-app': addSdkPlanStateToStallErrors(retryOnDeploymentLimit(putAppHandler)),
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
  'remove-leftover': removeLeftoverHandler,
  'sign-backup': signBackupHandler,
  'remove-named-backup': withRecordingOfBackupRemoval(removeNamedBackupHandler),
  'discard-uploads': discardUploadsHandler,
  'lay-zookeeper-image': layZookeeperImageHandler,
  'lay-kept-zookeeper': layZookeeperImageHandler,
  'lay-log-image': layLogImageHandler,
  'lay-etcd-image': layEtcdImageHandler,
  'restore-etcd-v2-keys': restoreEtcdV2KeysHandler,
  'restart-calico': restartCalicoHandler,
  'save-iam': saveIamHandler,
  'restore-iam': restoreIamHandler,
  'reload-iam': reloadIamHandler,
  'lay-empty-zookeeper': layEmptyZookeeperHandler,
  'give-zookeeper-unit': giveZookeeperUnitHandler,
  'stop-for-swap': withNodeFactsRecorded(stopForSwapHandler, ({ masters }) => masters),
  'swap-data': swapDataHandler,
  'start-after-swap': startAfterSwapHandler,
  'mark-agent-gone': markAgentGoneHandler,
  'destroy-volumes': destroyVolumesHandler,
  unreserve: unreserveHandler,
  'delete-service-znodes': deleteServiceZnodesHandler,
  'free-disk': freeDiskHandler,
}
