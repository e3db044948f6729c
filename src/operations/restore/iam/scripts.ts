// The scripts that save, restore and reload IAM on a master. Root runs them, and they can be repeated.

import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { readScript, type ScriptVariables, withVariables } from '../../../base/shell/script.ts'
import { wrapScriptAsUser } from '../../../clients/ssh/other-user.ts'
import { escapeUnitName } from '../../../clients/ssh/step-name.ts'
import { iamBackupCommand, iamRestoreCommand } from '../../../cluster/dcos/programs.ts'
import { bouncerRunLocation, bouncerSigningKeyFile } from '../../../cluster/dcos/service-data.ts'
import { buildJournalctlCommand, dcosUnits } from '../../../cluster/dcos/units.ts'

const getRunFolder = (runId: string): string => `${dcosctlDataDirOnNode}/${escapeUnitName(runId)}`

/** Returns the file on the master that keeps the database as it was before the restore. */
export const getSavedIamDumpPath = (runId: string): string => `${getRunFolder(runId)}/iam-before.sql`

/** Returns the file with the output of a dump or a load that has failed. It may quote the database. */
export const getIamLogPath = (runId: string): string => `${getRunFolder(runId)}/iam.log`

/** The backup's dump is kept in memory (tmpfs), so that it reaches no disk and a reboot removes it. */
const uploadFolder = '/run/dcosctl'
export const getUploadedIamDumpPath = (runId: string): string => `${uploadFolder}/${escapeUnitName(runId)}-iam.sql`

export const prepareUploadFolderScript = withVariables(readScript(import.meta, 'scripts/prepare-upload.sh'), {
  folder: uploadFolder,
})

const buildSaveAndLoadScript = (runId: string, extraVariables: ScriptVariables): string =>
  withVariables(readScript(import.meta, 'scripts/save-and-load.sh'), {
    base: dcosctlDataDirOnNode,
    folder: getRunFolder(runId),
    saved: getSavedIamDumpPath(runId),
    dumpCommand: iamBackupCommand,
    loadCommand: iamRestoreCommand,
    ...extraVariables,
  })

export const buildSaveIamScript = (runId: string): string =>
  buildSaveAndLoadScript(runId, { savesFirst: 'yes', dump: '', sha256: '' })

/** @param savesFirst saves the database once more, since the run may have been paused after the first time */
export const buildRestoreIamScript = (runId: string, sha256: string, savesFirst: boolean): string =>
  buildSaveAndLoadScript(runId, { savesFirst: savesFirst ? 'yes' : '', dump: getUploadedIamDumpPath(runId), sha256 })

export const buildReloadIamScript = (runId: string): string =>
  withVariables(readScript(import.meta, 'scripts/reload.sh'), {
    folder: getRunFolder(runId),
    key: bouncerSigningKeyFile,
    removeScript: wrapScriptAsUser(bouncerRunLocation, 'rm -f "$1"'),
    bouncer: dcosUnits.iam,
    bouncerLogs: String(buildJournalctlCommand('iam')),
    adminRouter: dcosUnits.adminRouter,
    adminRouterLogs: String(buildJournalctlCommand('adminRouter')),
  })
