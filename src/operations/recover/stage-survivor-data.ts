// Stages the newest data that the survivors have saved, on every master.
import { errorMessage, OperationError } from '../../base/errors.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { StepContext } from '../../engine/ports.ts'
import { readPreparedLogs } from '../../formats/replicated-log/prepare-for-restore.ts'
import { openZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { stageEtcdSnapshot } from '../restore/etcd/stage-etcd-data.ts'
import { stagePreparedLogs } from '../restore/replicated-log/stage-replicated-logs.ts'
import { probeStagedDataOnMasters } from '../restore/swap/stage-data.ts'
import { stageZookeeperTree } from '../restore/zookeeper/stage-zookeeper-data.ts'
import { chooseData, type DataOnMaster, type Positioned } from './choose-data.ts'
import { describeEtcd, describeLogs } from './describe-data.ts'
import { readEtcdDatabase, readExactTree, streamSavedData } from './master-data.ts'

type StageAction = ActionOf<'stage-survivor-data'>

interface SavedCopy extends Positioned {
  stage(): Promise<string>
}

async function openSavedCopy(
  action: StageAction,
  node: NodeName,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<SavedCopy> {
  const openSavedDataStream = () => streamSavedData(ctx, node, action.what, stepContext.run)
  switch (action.what) {
    case 'zookeeper': {
      const zookeeperTree = await readExactTree(await openZookeeperArchive(openSavedDataStream))
      return { position: zookeeperTree.zxid, stage: () => stageZookeeperTree(ctx, action, zookeeperTree, stepContext) }
    }
    case 'replicated-log': {
      const preparedLogs = await readPreparedLogs(openSavedDataStream())
      return { ...describeLogs(preparedLogs), stage: () => stagePreparedLogs(ctx, action, preparedLogs, stepContext) }
    }
    case 'etcd': {
      const etcdDatabase = await readEtcdDatabase(openSavedDataStream())
      return { ...describeEtcd(etcdDatabase), stage: () => stageEtcdSnapshot(ctx, action, etcdDatabase, stepContext) }
    }
  }
}

export const stageSurvivorDataHandler: ActionHandler<'stage-survivor-data'> = {
  probe: (action, ctx, stepContext) => probeStagedDataOnMasters(ctx, action, stepContext),

  /** Chooses again, because survivors with a quorum may have written more since the plan. */
  async perform(action, ctx, stepContext) {
    const savedCopies: DataOnMaster<SavedCopy>[] = []
    for (const node of action.survivors) {
      const savedCopy = await openSavedCopy(action, node, ctx, stepContext).catch((error: unknown) => {
        throw new OperationError(`the saved data of ${node} can't be used: ${errorMessage(error)}`, { cause: error })
      })
      savedCopies.push({ node, data: savedCopy })
    }
    const dataChoice = chooseData(savedCopies, BigInt(action.minPosition))
    if (dataChoice.origin === 'backup')
      throw new OperationError('the survivors have older data than the plan saw: abandon this run, and plan again')
    return `from ${dataChoice.nodes[0]}: ${await dataChoice.data.stage()}`
  },
}
