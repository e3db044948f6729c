// Finds the ZooKeeper servers that run on one host, and chooses those that the operator means.

import { DcosctlError } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { ScriptHost } from '../../clients/ssh/host.ts'
import { thisMachine } from '../../cluster/context/container-port.ts'
import { toContainerReference } from '../../cluster/ensemble/container/facts.ts'
import {
  ContainerSetupError,
  HiddenContainerError,
  readSetupOfContainedProcess,
  withUnpublishedPorts,
} from '../../cluster/ensemble/container/inspect.ts'
import {
  hasClientPort,
  type InspectionUser,
  listZookeeperProcesses,
  readSetupOfProcess,
  UnreadableZookeeperSettingsError,
  type ZookeeperSetup,
} from '../../cluster/ensemble/installation.ts'
import { type DiscoveredPorts, describeClientPorts, isSameEnsemble } from './client-ports.ts'

export const initRefusal = (message: string, ...suggestions: readonly Suggestion[]): DcosctlError =>
  new DcosctlError('REFUSED', { what: message, state: 'Nothing was written.', next: suggestions })

export const connectInstead = suggest`check it and back it up through its port instead:  dcosctl init --connect HOST:PORT`

export interface WantedServer {
  /** Its client port, or the name of its container or Compose service, if the first host runs several. */
  readonly server: string | undefined
  readonly usesTls?: boolean
}

function isWanted(setup: ZookeeperSetup, server: string | undefined): boolean {
  const { name, compose } = setup.container ? toContainerReference(setup.container) : {}
  const ports = setup.clientPort || setup.secureClientPort ? setup : withUnpublishedPorts(setup)
  return server === undefined || server === name || server === compose?.service || hasClientPort(ports, Number(server))
}

export async function listServersOnHost(host: ScriptHost, as: InspectionUser) {
  const { addresses, processes, containedProcesses, ...hostFacts } = await listZookeeperProcesses(host, as)
  const setupResults = await Promise.allSettled(
    [...processes, ...containedProcesses].map(async process => {
      const readSetup = process.containerId ? readSetupOfContainedProcess : readSetupOfProcess
      return { ...(await readSetup(host, as, process)), ...hostFacts, process, host }
    }),
  )
  return {
    addresses,
    setupResults,
    setups: setupResults.flatMap(result => (result.status === 'fulfilled' ? result.value : [])),
  }
}
export type ServersOnHost = Awaited<ReturnType<typeof listServersOnHost>>

/** Returns the host's servers of the wanted ensemble. @throws DcosctlError REFUSED unless exactly one is wanted */
export function chooseEnsemble(host: ScriptHost, { setups, setupResults }: ServersOnHost, server: string | undefined) {
  const [first, ...others] = setups.filter(setup => isWanted(setup, server))
  if (first && others.every(other => isSameEnsemble(first, other)))
    return setups.filter(setup => isSameEnsemble(first, setup))
  throw noServerError(host, setupResults, first ? others.length + 1 : 0)
}

/** Returns undefined if no server runs here. @throws DcosctlError REFUSED */
export async function discoverOnThisMachine({
  server,
  usesTls = false,
}: WantedServer): Promise<DiscoveredPorts | undefined> {
  const found = await listServersOnHost(thisMachine, 'login')
  if (found.setupResults.length === 0) return undefined
  const options = { access: undefined, isWithoutSudo: false, usesTls }
  return describeClientPorts(chooseEnsemble(thisMachine, found, server), 'it has no SSH login to this machine', options)
}

export function noServerError(
  { name }: ScriptHost,
  resultPerProcess: readonly PromiseSettledResult<ZookeeperSetup>[],
  matchingServerCount: number,
): unknown {
  const setupError: unknown = resultPerProcess.find(processResult => processResult.status === 'rejected')?.reason
  if (matchingServerCount === 0 && setupError)
    return setupError instanceof UnreadableZookeeperSettingsError
      ? initRefusal(
          `ZooKeeper runs on ${name}, but ${setupError.message}.`,
          ...(setupError instanceof HiddenContainerError
            ? ['use an account that is in the group docker, or has sudo']
            : []),
          ...(setupError instanceof ContainerSetupError ? [connectInstead] : []),
        )
      : setupError
  if (resultPerProcess.length === 0)
    return initRefusal(
      `No ZooKeeper server runs on ${name}.`,
      'start it: init learns its settings from the process',
      "dcosctl can't work with servers inside other programs",
    )
  const hasServerOnHost = resultPerProcess.some(result => result.status === 'fulfilled' && !result.value.container)
  const portAndMyidTexts = resultPerProcess.flatMap(outcome =>
    outcome.status === 'fulfilled'
      ? [
          `${outcome.value.container ? `the container ${outcome.value.container.name}` : `port ${outcome.value.clientPort ?? outcome.value.secureClientPort}`} (myid ${outcome.value.myid ?? 'none'})`,
        ]
      : [],
  )
  return initRefusal(
    `${matchingServerCount === 0 ? 'The server that is meant does not run' : 'Several servers run'} on ${name}. ZooKeeper is on ${portAndMyidTexts.join(' and ')} there.`,
    suggest`${matchingServerCount === 0 ? 'start it, or name another' : 'name one'}:  dcosctl init --zookeeper ${`${name}:${hasServerOnHost ? 'PORT' : 'CONTAINER'}`}`,
  )
}
