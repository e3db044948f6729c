// All mutations. The part of a name before its slash is its group.

import { apiCopyMutations } from './list/api-copy.ts'
import { applicationMutations } from './list/applications.ts'
import { approvedMutations } from './list/approved.ts'
import { backupMutations } from './list/backups.ts'
import { cleanupMutations } from './list/cleanup.ts'
import { clusterMutations } from './list/cluster.ts'
import { connectionStringMutations } from './list/connection-string.ts'
import { containerMutations } from './list/containers.ts'
import { databaseMutations } from './list/databases.ts'
import { definitionMutations } from './list/definitions.ts'
import { deploymentMutations } from './list/deployments.ts'
import { diagnosisMutations } from './list/diagnosis.ts'
import { extractMutations } from './list/extract.ts'
import { inputMutations } from './list/input.ts'
import { loginMutations } from './list/logins.ts'
import { lostVolumeMutations } from './list/lost-volumes.ts'
import { maintenanceMutations } from './list/maintain.ts'
import { memberMutations } from './list/members.ts'
import { nextStartMutations } from './list/next-start.ts'
import { nightMutations } from './list/nights.ts'
import { nodeMutations } from './list/nodes.ts'
import { pruneMutations } from './list/prune.ts'
import { recoverMutations } from './list/recover.ts'
import { rolloutMutations } from './list/rollout.ts'
import { runMutations } from './list/runs.ts'
import { securedZookeeperMutations } from './list/secured.ts'
import { servingMutations } from './list/serving.ts'
import { sshConfigMutations } from './list/ssh-config.ts'
import { storeMutations } from './list/stores.ts'
import { surveyMutations } from './list/surveys.ts'
import { trustMutations } from './list/trust.ts'
import { undeleteMutations } from './list/undelete.ts'
import { undoMutations } from './list/undo.ts'
import { volumeMutations } from './list/volumes.ts'
import type { Mutation } from './mutation.ts'

export const mutations: readonly Mutation[] = [
  ...pruneMutations,
  ...backupMutations,
  ...apiCopyMutations,
  ...diagnosisMutations,
  ...extractMutations,
  ...clusterMutations,
  ...recoverMutations,
  ...applicationMutations,
  ...undeleteMutations,
  ...undoMutations,
  ...containerMutations,
  ...databaseMutations,
  ...definitionMutations,
  ...runMutations,
  ...rolloutMutations,
  ...servingMutations,
  ...nightMutations,
  ...approvedMutations,
  ...storeMutations,
  ...trustMutations,
  ...securedZookeeperMutations,
  ...surveyMutations,
  ...connectionStringMutations,
  ...sshConfigMutations,
  ...loginMutations,
  ...nodeMutations,
  ...lostVolumeMutations,
  ...volumeMutations,
  ...cleanupMutations,
  ...deploymentMutations,
  ...nextStartMutations,
  ...memberMutations,
  ...maintenanceMutations,
  ...inputMutations,
]
