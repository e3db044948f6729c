// Prepares the data folders of a stopped master, whose services may never have run.

import { readScript, withVariables } from '../../base/shell/script.ts'
import { escapeUnitName } from '../../clients/ssh/step-name.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import {
  defaultMesosMasterDataLocation,
  etcdDataLocation,
  iamDataLocation,
  zookeeperDataLocation,
} from '../../cluster/dcos/service-data.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { createNodeScriptHandler } from './node-script-handler.ts'

const databases = { iam: iamDataLocation, etcd: etcdDataLocation } as const

export const buildPrepareFoldersScript = ({ startsEmpty }: ActionOf<'prepare-data-folders'>, run: string): string =>
  withVariables(readScript(import.meta, 'scripts/prepare-folders.sh'), {
    zookeeperUnit: zookeeperDataLocation.unit,
    zookeeperRoot: zookeeperDataLocation.root,
    mesosUnit: defaultMesosMasterDataLocation.unit,
    databases: startsEmpty.map(name => `${databases[name].unit}:${databases[name].root}`).join(' '),
    aside: `.dcosctl-restore-${escapeUnitName(run)}`,
    moveAsideScript: readScript(import.meta, 'scripts/move-aside.sh'),
  })

export const prepareDataFoldersHandler: ActionHandler<'prepare-data-folders'> = createNodeScriptHandler(
  (action, _, run) => buildPrepareFoldersScript(action, run),
)
