// The manager of a server in a container of Docker or Podman. README.md has the design.
import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { EnsembleMember } from '../../config/schema.ts'
import { findBoundUnitsProblem } from '../dependent-units.ts'
import { findMissingUnit, getServerSettings } from '../host-servers.ts'
import { getServerKey, getStandInUnitName } from '../processes.ts'
import type { ServerManager } from '../server-manager.ts'
import { inspectServerInContainer, listLooseFolders } from './inspect.ts'
import { findStartingUnit } from './starting-unit.ts'

const functionsScript = readScript(import.meta, 'scripts/service-functions.sh')
const releaseScript = readScript(import.meta, 'scripts/release.sh')

type ContainerName = NonNullable<EnsembleMember['container']>

function buildServiceFunctions(member: EnsembleMember, { runtime, name, published = true }: ContainerName): string {
  const { unit } = member
  const releaseUnit = getStandInUnitName(member)
  const variables = {
    ...{ runtime, container: name, ownUnit: unit ?? '' },
    holdFolder: `${dcosctlDataDirOnNode}/container-${getServerKey(member)}`,
    holdLink: `/etc/systemd/system/${unit ?? 'multi-user.target'}.wants/${releaseUnit}`,
  }
  return withVariables(functionsScript, {
    ...variables,
    isPublished: String(published),
    releaseUnit,
    releaseScript: withVariables(releaseScript, variables),
  })
}

export function manageByContainer(member: EnsembleMember, containerName: ContainerName): ServerManager {
  const { name: node, unit, runAs, dataDir, dataLogDir = dataDir } = member
  const { runtime, name } = containerName
  const volumes = { dataDir, dataLogDir }
  const serverUser = { user: runAs, volumes }
  return {
    label: unit ?? `the container ${name}`,
    settings: {
      ...getServerSettings(member),
      ...(containerName.published === false && { isUnpublished: true }),
      volumes,
      serviceFunctions: buildServiceFunctions(member, containerName),
    },
    serverUser,
    needsStandInUnit: false,
    fixSuggestion: suggest`see why ZooKeeper is down on ${node}, then restart it:  dcosctl node logs ${node}`,
    inspect: (host, inspectionUser) =>
      inspectServerInContainer(host, member, containerName, inspectionUser, serverUser),

    async findStopObstacle(host, inspection) {
      const { container, process } = inspection
      if (!container || !process) return undefined
      const [onDemandFolder] = listLooseFolders(inspection, 'on-demand')
      if (onDemandFolder)
        return `the volume at ${onDemandFolder} is on the host only while ${name} runs; mount it there, and bind that folder`
      const startingUnit = await findStartingUnit(host, container)
      if (startingUnit?.unit !== unit)
        return `${startingUnit?.unit ?? 'no unit'} starts the container ${name}, and the cluster file names ${unit ?? 'none'}`
      if (container.isRemovedAtStop && !unit)
        return `${runtime} would delete the container ${name} when it stops (--rm)`
      const lostFolders = [...listLooseFolders(inspection, 'anonymous'), ...listLooseFolders(inspection, 'none')]
      if (!startingUnit?.mayRecreate || lostFolders.length === 0) return undefined
      return `${unit} may recreate the container, without ${formatFullList(lostFolders)}; see how to move the data:  dcosctl check data-on-volumes`
    },

    async findStopSideEffect(host, { container }) {
      if (!unit || !container) return undefined
      const { otherContainers = [] } = (await findStartingUnit(host, container)) ?? {}
      if (otherContainers.length === 0) return findBoundUnitsProblem(host, unit)
      return `${formatFullList(otherContainers)} would stop with ${unit}; give ZooKeeper a Compose project of its own`
    },

    async findStartObstacle(host, { process, whySettingsAreUnknown, isContainerThere }) {
      if (process) return undefined
      if (unit) return findMissingUnit(host, unit)
      return whySettingsAreUnknown && !isContainerThere
        ? `${whySettingsAreUnknown}; dcosctl can start a container, but not create one`
        : undefined
    },
  }
}
