// A container may be replaced by one with another name and other volumes. This follows it, or pins it for a run. Pure.
import type { ContainerLocation } from '../../../plan/types.ts'
import type { EnsembleMember } from '../../config/schema.ts'
import type { ZookeeperSetup } from '../installation.ts'

/** Returns the member as it was found. Its folders are followed only if the cluster file has those within the container. */
export function locateMember(member: EnsembleMember, setup: ZookeeperSetup | undefined): EnsembleMember {
  if (!member.container || !setup?.container) return member
  const folders = member.container.dataDir !== undefined && { dataDir: setup.dataDir, dataLogDir: setup.dataLogDir }
  return { ...member, ...folders, container: { ...member.container, name: setup.container.name } }
}

export const getLocation = ({
  container,
  dataDir,
  dataLogDir = dataDir,
}: EnsembleMember): ContainerLocation | undefined => container && { container: container.name, dataDir, dataLogDir }

/** Returns a member that only this container with these volumes can be. */
export function pinMember(member: EnsembleMember, { container: name, ...folders }: ContainerLocation): EnsembleMember {
  if (!member.container) return member
  const { runtime, published } = member.container
  return { ...member, ...folders, container: { runtime, name, published } }
}

/** Says that the data is not where it was, or returns undefined. */
export function describeMovedData(
  { dataDir, dataLogDir = dataDir }: EnsembleMember,
  setup: ZookeeperSetup,
): string | undefined {
  if (!setup.container || (setup.dataDir === dataDir && setup.dataLogDir === dataLogDir)) return undefined
  const [was, is] = setup.dataDir === dataDir ? [dataLogDir, setup.dataLogDir] : [dataDir, setup.dataDir]
  return `its container has other volumes: ${is}, not ${was}`
}

export const createContainerSuggestion = 'create the container again, as with `docker compose up -d`'

/** True if nothing would start the server. A unit may make its container at each start. */
export const isContainerLost = ({ unit }: EnsembleMember, setup: ZookeeperSetup | undefined): boolean =>
  unit === undefined && setup?.isContainerGone === true
