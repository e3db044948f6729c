// Describes the trial of a server in a container: a container of its image and variables, on copies of its mounts.

import { isIPv4 } from 'node:net'
import { basename, dirname, resolve } from 'node:path/posix'
import { readScript, type ScriptVariables } from '../../../base/shell/script.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { type Container, findMount, isWithin } from '../../../cluster/ensemble/container/facts.ts'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'

const isCurrentScript = readScript(import.meta, 'scripts/container-is-current.sh')

/** Returns why the container of today says nothing about the one that its unit will make. */
export async function findWhyNextContainerIsUnknown(
  host: Host,
  { runtime, imageName, imageId, createdAt, labels }: Container,
  unit: string,
): Promise<string | undefined> {
  const getLabel = (name: string) => labels[`com.docker.compose.project.${name}`] ?? ''
  const composeFolder = getLabel('working_dir')
  const composeFiles = ['config_files', 'environment_file'].flatMap(name => getLabel(name).split(',')).filter(Boolean)
  const createdSeconds = Math.ceil(Date.parse(createdAt) / 1000)
  const { exit } = await host.run(isCurrentScript, {
    purpose: 'looking at its next start',
    runAs: 'root',
    variables: { runtime, imageName, imageId, unit, createdSeconds, composeFolder },
    args: composeFiles.map(path => resolve('/', composeFolder, path)),
    timeoutMs: 30_000,
  })
  return exit === 0 ? undefined : `${unit} or its image has changed since the container was made`
}

/** Stands for the address of a container that is stopped. It is reserved for documentation. */
const spareAddress = '192.0.2.1'
/** Beside the usual 1024, as the weight of a trial on the host. */
const cpuShares = 341

interface ContainerTrial {
  /** Those of scripts/run-container.sh. */
  readonly variables: ScriptVariables
  /** The text of a file for `--env-file`, which has no way to write a line break. */
  readonly environment: string
}

/** @param setup as the host sees it */
export function describeContainerTrial(
  container: NonNullable<ZookeeperSetup['container']>,
  setup: Pick<ZookeeperSetup, 'dataDir' | 'dataLogDir'>,
  trialFolder: string,
  memoryLimitBytes: number,
): ContainerTrial {
  const { mounts, hostName, user, workingFolder, ownSetup } = container
  const { config, dataDir, dataLogDir, servers, myid } = ownSetup
  // The order that makes it the only voter changes zoo.cfg.
  const copiedMounts = mounts.filter(({ isWritable, target }) => isWritable || isWithin(config, target))
  // A container keeps the settings that its first start, or somebody, has written.
  const configFolder =
    findMount(container, dirname(config)) || /^\/(etc|opt|tmp)?$/.test(dirname(config)) ? '' : dirname(config)
  const sourceByTarget = new Map([
    ['/etc/hosts', `${trialFolder}/all-hosts`],
    ['/.dcosctl-trial', `${trialFolder}/alive`],
    ...(configFolder ? [[configFolder, `${trialFolder}/config/${basename(configFolder)}`] as const] : []),
    ...mounts.map(mount => {
      const index = copiedMounts.indexOf(mount)
      return [mount.target, index < 0 ? mount.source : `${trialFolder}/copies/${index}`] as const
    }),
    [`${dataLogDir}/version-2`, `${trialFolder}/data/logs/version-2`],
    [`${dataDir}/version-2`, `${trialFolder}/data/snapshots/version-2`],
  ])
  const options = [
    ...['--rm', '--network=none', '--no-healthcheck', '--log-driver=none', '--oom-score-adj=1000', '--entrypoint=sh'],
    ...['--security-opt=label=disable', `--hostname=${hostName}`, `--env-file=${trialFolder}/environment`],
    ...(user ? [`--user=${user}`] : []),
    ...container.groups.map(group => `--group-add=${group}`),
    ...(workingFolder ? [`--workdir=${workingFolder}`] : []),
    ...[...sourceByTarget].map(
      ([target, source]) => `--volume=${source}:${target}${isWithin(source, trialFolder) ? '' : ':ro'}`,
    ),
  ]
  const ownAddresses = container.hasHostNetwork ? [] : [...container.addresses, spareAddress]
  const ownNames = [hostName, ...servers.filter(({ id, host }) => id === myid && !isIPv4(host)).map(({ host }) => host)]
  return {
    variables: {
      ...{ runtime: container.runtime, container: container.id, image: container.imageId, configFolder },
      ...{ hostDataDir: setup.dataDir, hostDataLogDir: setup.dataLogDir },
      options: options.map(shellQuote).join(' '),
      limits: `--memory=${Math.floor(memoryLimitBytes)} --cpu-shares=${cpuShares}`,
      command: container.command.map(shellQuote).join(' '),
      copies: copiedMounts.map(({ source }, index) => `${index} ${source}`).join('\n'),
      ownAddresses: ownAddresses.join(' '),
      ownHosts: [
        ...[...container.addressByName].map(([name, address]) => `${address} ${name}`),
        ...ownAddresses.slice(0, 1).map(address => [address, ...ownNames].join(' ')),
      ].join('\n'),
    },
    environment: container.variables
      .filter(variable => /^[^\s=#]+=/.test(variable))
      .map(variable => variable.replaceAll(/\n+$/g, '').replaceAll('\n', ' '))
      .join('\n'),
  }
}
