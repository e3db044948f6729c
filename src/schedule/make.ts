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
  readonly file: ClusterFile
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
  { file, configPath, root, environment }: DcosctlInstallation,
  stateHome = getDefaultStateHome(account.home),
): RenderedSchedule {
  const cronText = flags.cron ?? file.schedule.cron
  if (cronText === undefined)
    throw usageError(
      'Say when to back up.',
      suggest`for example, every night at four:  --cron '0 4 * * *'`,
      'or add  schedule: { cron: … }  to the cluster file',
    )
  const jitterText = flags.jitter ?? file.schedule.jitter
  const waitIfBusy = flags['wait-if-busy'] ?? file.schedule.waitIfBusy
  if (waitIfBusy !== undefined) parseDurationFlag('wait-if-busy', waitIfBusy)
  const system = flags.system ?? file.schedule.system ?? (existsSync('/etc/cron.d') ? 'cron' : 'systemd')
  if (system === 'systemd' && flags.mail !== undefined)
    throw usageError(
      'systemd sends no mail.',
      'use `notify:` in the cluster file instead of --mail',
      suggest`or use:  --system cron`,
    )
  const jitterSeconds = parseDurationFlag('jitter', jitterText)
  const launcher = join(root, 'bin', 'dcosctl')
  try {
    const expression = parseCron(cronText)
    const schedule: Schedule = {
      facts: {
        cluster: file.cluster.name,
        id: file.cluster.id,
        system,
        cron: expression.text,
        jitter: jitterSeconds,
        user: account.name,
        home: account.home,
        launcher,
        config: configPath,
      },
      expression,
      line: {
        launcher,
        config: configPath,
        startWithin: system === 'cron' && jitterSeconds > 0 ? jitterText : undefined,
        waitIfBusy,
      },
      environment: {
        HOME: account.home,
        PATH: buildPath(root),
        ...(stateHome !== getDefaultStateHome(account.home) && { XDG_STATE_HOME: stateHome }),
        ...pickInheritedVariables(environment),
      },
      mail: validateMailAddress(flags.mail),
    }
    return { schedule, files: renderScheduleFiles(schedule) }
  } catch (error) {
    if (error instanceof InvalidCronExpressionError || error instanceof UnwritableScheduleValueError)
      throw usageError(`${error.message}.`)
    throw error
  }
}

function validateMailAddress(address: string | undefined): string | undefined {
  if (address === undefined || /^[^\s@,'"\\]+(@[^\s@,'"\\]+)?(,[^\s@,'"\\]+(@[^\s@,'"\\]+)?)*$/.test(address))
    return address
  throw new UnwritableScheduleValueError(`'${address}' is not an address or a list of them`)
}

/** Returns cron's default PATH, with Node's folder in front if dcosctl does not bundle its own Node. */
function buildPath(installFolder: string): string {
  const defaultPaths = ['/usr/bin', '/bin']
  const nodeBinFolder = dirname(process.execPath)
  const hasOwn = ['node_modules/node/bin/node', 'runtime/node'].some(path => existsSync(join(installFolder, path)))
  return [...(hasOwn || defaultPaths.includes(nodeBinFolder) ? [] : [nodeBinFolder]), ...defaultPaths].join(':')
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
  const variables = inheritedVariables.flatMap(variableName => {
    const value = environment[variableName]
    return value ? [[variableName, value] as const] : []
  })
  for (const [variableName, value] of variables) {
    const url = URL.parse(value)
    if (url?.username || url?.password || (/_proxy$/i.test(variableName) && value.includes('@')))
      throw new UnwritableScheduleValueError(
        `${variableName} holds a user or password, and everybody can read the installed file`,
      )
  }
  return Object.fromEntries(variables)
}
