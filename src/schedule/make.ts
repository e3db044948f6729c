// Makes a schedule from flags and the cluster file.

import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { parseDurationFlag } from '../cluster/config/duration-flag.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { InvalidCronExpressionError, parseCron } from '../formats/cron-expression.ts'
import type { UserAccount } from './account.ts'
import { UnwritableScheduleValueError } from './command-line.ts'
import { renderScheduleFiles, type Schedule, type ScheduleFile } from './files.ts'
import { getDefaultStateHome } from './state-home.ts'

export interface ScheduleFlags {
  readonly cron?: string | undefined
  readonly system?: 'cron' | 'systemd' | undefined
  readonly jitter?: string | undefined
  readonly 'wait-if-busy'?: string | undefined
  readonly mail?: string | undefined
}

export interface DcosctlInstallation {
  readonly clusterFile: ClusterFile
  readonly configPath: string
  /** The folder of the running dcosctl. */
  readonly root: string
  readonly environment: NodeJS.ProcessEnv
}

export interface RenderedSchedule {
  readonly schedule: Schedule
  readonly files: readonly ScheduleFile[]
}

/**
 * Builds a schedule and its files from the flags and the cluster file.
 * @throws DcosctlError USAGE that says what is not possible
 */
export function buildSchedule(
  flags: ScheduleFlags,
  account: UserAccount,
  { clusterFile, configPath, root, environment }: DcosctlInstallation,
  stateHome = getDefaultStateHome(account.homeDir),
): RenderedSchedule {
  const cronText = flags.cron ?? clusterFile.schedule.cron
  if (cronText === undefined)
    throw usageError(
      'Say when to back up.',
      suggest`for example, every night at four:  --cron '0 4 * * *'`,
      'or add  schedule: { cron: … }  to the cluster file',
    )
  const jitterText = flags.jitter ?? clusterFile.schedule.jitter
  const waitIfBusy = flags['wait-if-busy'] ?? clusterFile.schedule.waitIfBusy
  if (waitIfBusy !== undefined) parseDurationFlag('wait-if-busy', waitIfBusy)
  const scheduler = flags.system ?? clusterFile.schedule.system ?? (existsSync('/etc/cron.d') ? 'cron' : 'systemd')
  if (scheduler === 'systemd' && flags.mail !== undefined)
    throw usageError(
      'systemd sends no mail.',
      'use `notify:` in the cluster file instead of --mail',
      suggest`or use:  --system cron`,
    )
  const jitterSeconds = parseDurationFlag('jitter', jitterText)
  const launcherPath = join(root, 'bin', 'dcosctl')
  try {
    const cronExpression = parseCron(cronText)
    const schedule: Schedule = {
      facts: {
        cluster: clusterFile.cluster.name,
        id: clusterFile.cluster.id,
        system: scheduler,
        cron: cronExpression.text,
        jitter: jitterSeconds,
        user: account.name,
        home: account.homeDir,
        launcher: launcherPath,
        config: configPath,
      },
      cronExpression,
      command: {
        launcherPath,
        configPath,
        maxStartDelay: scheduler === 'cron' && jitterSeconds > 0 ? jitterText : undefined,
        waitIfBusy,
      },
      environment: {
        HOME: account.homeDir,
        PATH: buildPath(root),
        ...(stateHome !== getDefaultStateHome(account.homeDir) && { XDG_STATE_HOME: stateHome }),
        ...pickInheritedVariables(environment),
      },
      mailTo: validateMailAddress(flags.mail),
    }
    return { schedule, files: renderScheduleFiles(schedule) }
  } catch (error) {
    if (error instanceof InvalidCronExpressionError || error instanceof UnwritableScheduleValueError)
      throw usageError(`${error.message}.`)
    throw error
  }
}

function validateMailAddress(mailAddress: string | undefined): string | undefined {
  if (mailAddress === undefined || /^[^\s@,'"\\]+(@[^\s@,'"\\]+)?(,[^\s@,'"\\]+(@[^\s@,'"\\]+)?)*$/.test(mailAddress))
    return mailAddress
  throw new UnwritableScheduleValueError(`'${mailAddress}' is not an address or a list of them`)
}

/** Returns cron's default PATH, with Node's folder in front if dcosctl does not bundle its own Node. */
function buildPath(installFolder: string): string {
  const defaultPaths = ['/usr/bin', '/bin']
  const nodeBinFolder = dirname(process.execPath)
  const bundlesNode = ['node_modules/node/bin/node', 'runtime/node'].some(path => existsSync(join(installFolder, path)))
  return [...(bundlesNode || defaultPaths.includes(nodeBinFolder) ? [] : [nodeBinFolder]), ...defaultPaths].join(':')
}

/** Variables for Node and the S3 client that contain no secrets. */
const inheritedVariables = [
  'HTTPS_PROXY',
  'https_proxy',
  'HTTP_PROXY',
  'http_proxy',
  'NO_PROXY',
  'no_proxy',
  'NODE_USE_ENV_PROXY',
  'NODE_EXTRA_CA_CERTS',
  'AWS_PROFILE',
  'AWS_CONFIG_FILE',
  'AWS_SHARED_CREDENTIALS_FILE',
]

function pickInheritedVariables(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const envEntries = inheritedVariables.flatMap(variableName => {
    const envValue = environment[variableName]
    return envValue ? [[variableName, envValue] as const] : []
  })
  for (const [variableName, envValue] of envEntries) {
    const url = URL.parse(envValue)
    if (url?.username || url?.password || (/_proxy$/i.test(variableName) && envValue.includes('@')))
      throw new UnwritableScheduleValueError(
        `${variableName} holds a user or password, and everybody can read the installed file`,
      )
  }
  return Object.fromEntries(envEntries)
}
