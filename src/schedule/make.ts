// Makes a schedule from flags and the cluster file.

import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { parseProxyUrl } from '../clients/http/proxy-variables.ts'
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
  runAsAccount: UserAccount,
  { clusterFile, configPath, root: dcosctlDir, environment }: DcosctlInstallation,
  xdgStateHome = getDefaultStateHome(runAsAccount.homeDir),
): RenderedSchedule {
  const cronExpressionText = flags.cron ?? clusterFile.schedule.cron
  if (cronExpressionText === undefined)
    throw usageError(
      'Say when to back up.',
      suggest`for example, every night at four:  --cron '0 4 * * *'`,
      'or add  schedule: { cron: … }  to the cluster file',
    )
  const jitterDurationText = flags.jitter ?? clusterFile.schedule.jitter
  const waitIfBusyDuration = flags['wait-if-busy'] ?? clusterFile.schedule.waitIfBusy
  if (waitIfBusyDuration !== undefined) parseDurationFlag('wait-if-busy', waitIfBusyDuration)
  const cronOrSystemd = flags.system ?? clusterFile.schedule.system ?? (existsSync('/etc/cron.d') ? 'cron' : 'systemd')
  if (cronOrSystemd === 'systemd' && flags.mail !== undefined)
    throw usageError(
      'systemd sends no mail.',
      'use `notify:` in the cluster file instead of --mail',
      suggest`or use:  --system cron`,
    )
  const jitterSeconds = parseDurationFlag('jitter', jitterDurationText)
  const launcherPath = join(dcosctlDir, 'bin', 'dcosctl')
  try {
    const cronExpression = parseCron(cronExpressionText)
    const schedule: Schedule = {
      facts: {
        cluster: clusterFile.cluster.name,
        id: clusterFile.cluster.id,
        system: cronOrSystemd,
        cron: cronExpression.text,
        jitter: jitterSeconds,
        user: runAsAccount.name,
        home: runAsAccount.homeDir,
        launcher: launcherPath,
        config: configPath,
      },
      cronExpression,
      command: {
        launcherPath,
        configPath,
        maxStartDelay: cronOrSystemd === 'cron' && jitterSeconds > 0 ? jitterDurationText : undefined,
        waitIfBusy: waitIfBusyDuration,
      },
      environment: {
        HOME: runAsAccount.homeDir,
        PATH: buildPath(dcosctlDir),
        ...(xdgStateHome !== getDefaultStateHome(runAsAccount.homeDir) && { XDG_STATE_HOME: xdgStateHome }),
        ...pickInheritedVariables(environment, clusterFile),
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

/** Returns the schedule without the prune of these stores. */
export function leaveOutPrune(rendered: RenderedSchedule, unprunedStores: readonly string[]): RenderedSchedule {
  if (unprunedStores.length === 0) return rendered
  const schedule = { ...rendered.schedule, command: { ...rendered.schedule.command, unprunedStores } }
  return { schedule, files: renderScheduleFiles(schedule) }
}

function validateMailAddress(mailToText: string | undefined): string | undefined {
  if (mailToText === undefined || /^[^\s@,'"\\]+(@[^\s@,'"\\]+)?(,[^\s@,'"\\]+(@[^\s@,'"\\]+)?)*$/.test(mailToText))
    return mailToText
  throw new UnwritableScheduleValueError(`'${mailToText}' is not an address or a list of them`)
}

/** Returns cron's default PATH, with Node's folder in front if dcosctl does not bundle its own Node. */
function buildPath(installFolder: string): string {
  const cronPathDirs = ['/usr/bin', '/bin']
  const nodeBinFolder = dirname(process.execPath)
  const bundlesNode = ['node_modules/node/bin/node', 'runtime/node'].some(path => existsSync(join(installFolder, path)))
  return [...(bundlesNode || cronPathDirs.includes(nodeBinFolder) ? [] : [nodeBinFolder]), ...cronPathDirs].join(':')
}

/** Variables without secrets that decide where a backup goes, and who signs it. */
export const inheritedVariables = [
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
  'AWS_ENDPOINT_URL',
  'AWS_ENDPOINT_URL_S3',
  'AWS_ENDPOINT_URL_STS',
  'DCOSCTL_SIGNING_KEY',
]

function pickInheritedVariables(
  environment: NodeJS.ProcessEnv,
  { proxy }: ClusterFile,
): Readonly<Record<string, string>> {
  const entries = inheritedVariables.flatMap(name => {
    const value = environment[name]
    if (!value) return []
    if (name === 'DCOSCTL_SIGNING_KEY') return [[name, resolve(value)]]
    const isProxy = /^https?_proxy$/i.test(name)
    if (!value.includes('@') || !(isProxy || value.includes('://'))) return [[name, value]]
    const refusal = `${name} holds a user or password, and everybody can read the installed file.`
    if (!isProxy) throw usageError(refusal, `take it out of ${name}`)
    // With a bare / or # in the password, the URL's host is the user's name.
    const addressAlone = proxy && parseProxyUrl(value.replace(/^(\w+:\/\/)?.*@/s, '$1'))?.origin
    if (addressAlone) return [[name, addressAlone]]
    throw usageError(
      refusal,
      "put USER:PASSWORD into a file that only the schedule's user can read",
      suggest`name it in the cluster file, and try again:  proxy: { login: { file: /etc/dcosctl/proxy-login } }`,
    )
  })
  return Object.fromEntries(entries)
}
