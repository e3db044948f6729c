// Gives the scripts that restart a member's server, and edit its zoo.cfg, their variables.

import { readScript, type ScriptVariables, withVariables } from '../../base/shell/script.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { wrapScriptAsUser } from '../../clients/ssh/other-user.ts'
import { buildReadLogFilesScript } from '../../cluster/host/log-files.ts'
import type { DataMove, SettingChange } from '../../plan/actions/member.ts'
import type { ActionOf } from '../../plan/actions.ts'

const restartScript = readScript(import.meta, 'scripts/restart.sh')
const installCommandScript = readScript(import.meta, 'scripts/run-install-command.sh')
const configureScript = readScript(import.meta, 'scripts/configure.sh')
const moveDataScript = readScript(import.meta, 'scripts/move-data.sh')
const dataFilesScript = readScript(import.meta, 'scripts/as-owner/data-files.sh')
const editSettingsScript = readScript(import.meta, 'scripts/edit-settings.sh')
const editAsOwnerScript = readScript(import.meta, 'scripts/as-owner/edit-settings.sh')

export interface ServerToRestart {
  readonly unit: string
  readonly serviceFunctions?: string | undefined
  readonly config: string
  readonly clientPort: number
  readonly user: string
}

/** Matches what Java or the start script prints when the server can't start. */
const errorPattern = 'Error|Exception|Permission denied'

/** Returns the variables of scripts/server.sh. */
export const getServerVariables = ({
  unit,
  serviceFunctions = '',
  config: cfgPath,
  clientPort,
  user,
}: ServerToRestart): ScriptVariables => ({
  unit,
  serviceFunctions,
  config: cfgPath,
  port: clientPort,
  errorPattern,
  // A container has functions of its own, and its runtime keeps its log.
  logFilesScript: serviceFunctions
    ? ''
    : wrapScriptAsUser({ user }, buildReadLogFilesScript({ user, unit, config: cfgPath })),
})

export const buildRestartScript = (server: ServerToRestart): string =>
  withVariables(restartScript, getServerVariables(server))

/** Root's alone, and gone after a reboot. */
export const installSecretsFile = '/run/dcosctl-install-variables'

type OperatorCommand = Omit<ActionOf<'run-install-command'>, 'type' | 'node'>

/** Returns the variables of scripts/operator-command.sh. */
export const getCommandVariables = ({
  command,
  from = '',
  to = '',
  timeLimit = 0,
}: OperatorCommand): ScriptVariables => ({
  ...{ command, from, to, timeLimit },
  shownTimeLimit: formatDuration(timeLimit),
  secretsFile: installSecretsFile,
})

export const buildInstallCommandScript = (server: ServerToRestart, operatorCommand: OperatorCommand): string =>
  withVariables(installCommandScript, { ...getServerVariables(server), ...getCommandVariables(operatorCommand) })

export interface LogbackOptions {
  /** The file to which the server logs today. Without one, it prints. */
  readonly file?: string | undefined
}

/** Without them, logback prints every DEBUG line. The sizes are those of Apache's own file. */
function buildLogbackSettings({ file: logFile }: LogbackOptions): string {
  const rollingPolicyXml = `
    <file>${logFile}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${logFile}.%i</fileNamePattern><maxIndex>20</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy"><maxFileSize>256MB</maxFileSize></triggeringPolicy>`
  return `<configuration>
  <appender name="out" class="ch.qos.logback.core.${logFile ? 'rolling.RollingFileAppender' : 'ConsoleAppender'}">${logFile ? rollingPolicyXml : ''}
    <encoder><pattern>%d{ISO8601} %level [%thread] %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>`
}

/** Edits zoo.cfg as the user who can write to its folder. `check` only fails if that is not possible. */
export const buildEditSettingsScript = (
  zooCfgPath: string,
  zooCfgEditMode: 'add' | 'remove' | 'set' | 'check',
  settingLines: readonly string[],
  logDestination: LogbackOptions | false = false,
): string =>
  withVariables(editSettingsScript, {
    config: zooCfgPath,
    editScript: withVariables(editAsOwnerScript, {
      how: zooCfgEditMode,
      lines: settingLines.join('\n'),
      logback: logDestination ? buildLogbackSettings(logDestination) : '',
    }),
  })

export function buildChangeSettingsScript(zooCfgPath: string, changes: readonly SettingChange[]): string {
  const settingLines = changes.map(({ key, to }) => (to === null ? key : `${key}=${to.replaceAll('\\', '\\\\')}`))
  return buildEditSettingsScript(zooCfgPath, 'set', settingLines)
}

export const buildConfigureScript = (server: ServerToRestart, editSettingsScriptText: string): string =>
  withVariables(configureScript, { ...getServerVariables(server), editScript: editSettingsScriptText })

/** @param isCfgSwitched true if zoo.cfg names the new folders already */
export const buildDataFilesScript = ({ from: oldFolders, to: newFolders }: DataMove, isCfgSwitched: boolean): string =>
  withVariables(dataFilesScript, {
    oldData: oldFolders.dataDir,
    oldLog: oldFolders.dataLogDir,
    newData: newFolders.dataDir,
    newLog: newFolders.dataLogDir,
    isSwitched: String(isCfgSwitched),
  })

export const buildMoveDataScript = (
  server: ServerToRestart,
  editSettingsScriptText: string,
  dataMove: DataMove,
  isCfgSwitched: boolean,
): string =>
  withVariables(moveDataScript, {
    ...{ ...getServerVariables(server), user: server.user, editScript: editSettingsScriptText },
    ...{ oldData: dataMove.from.dataDir, newData: dataMove.to.dataDir, newLog: dataMove.to.dataLogDir },
    filesScript: buildDataFilesScript(dataMove, isCfgSwitched),
  })
