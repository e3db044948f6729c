// Reads the release of the next start of a server in a container. Changes nothing, so it starts no container.

import { resolve } from 'node:path/posix'
import { readScript } from '../../../base/shell/script.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import type { Container } from '../../../cluster/ensemble/container/facts.ts'
import { findStartingUnit } from '../../../cluster/ensemble/container/starting-unit.ts'
import { findWhyNextContainerIsUnknown } from '../trial/container-trial.ts'
import { fetchUnitCommands } from './on-host.ts'
import { parseReleaseInName, parseReleaseNumber, type ReleaseAtStart, type ReleaseReading } from './reading.ts'

const describeImageScript = readScript(import.meta, 'scripts/describe-image.sh')
const listComposeImagesScript = 'for file; do [ ! -f "$file" ] || grep -E "^ *image:" "$file"; done; true'

const purpose = 'reading the release of its next start'
const options = { runAs: 'root-if-allowed', timeoutMs: 60_000 } as const
const unchanged: ReleaseReading = { nextStarts: [{ kind: 'unchanged' }] }

/** A container keeps its image. Only a unit that makes a new container can bring another one. */
export async function readReleaseInContainer(
  host: Host,
  container: Container | undefined,
  unit: string | undefined,
): Promise<ReleaseReading> {
  if (unit === undefined) return unchanged
  if (!container) return { nextStarts: [{ kind: 'unknown', reason: 'it has no container now' }] }

  const commands = await fetchUnitCommands(host, unit)
  const texts = commands.map(({ text, variables }) => [text, ...variables.values()].join(' '))
  if (texts.some(text => /compose\b/.test(text))) texts.push(await fetchComposeImages(host, container))
  const images = listImagesLike(container.imageName, texts.join(' '))
  if (images.length > 0)
    return { nextStarts: await Promise.all(images.map(image => readImage(host, container, image))) }

  const reason = await findWhyNextContainerIsUnknown(host, container, unit)
  if (reason === undefined || (await findStartingUnit(host, container))?.mayRecreate === false) return unchanged
  return { nextStarts: [{ kind: 'unknown', reason }] }
}

function fetchComposeImages(host: Host, { labels }: Container): Promise<string> {
  const folder = labels['com.docker.compose.project.working_dir'] ?? ''
  const files = (labels['com.docker.compose.project.config_files'] ?? '').split(',').filter(Boolean)
  const args = files.map(file => resolve('/', folder, file))
  return runScriptOrThrow(host, purpose, listComposeImagesScript, { ...options, args })
}

/** Podman adds the registry to the name that a unit gives. */
const getRepositoryName = (image: string): string => image.replace(/.*\//, '').replace(/[:@].*/, '')

/**
 * Returns the images in a text that have the repository of this one. They need a tag or a digest, since a container or
 * a volume is often named like its image. So is a host, but its tag would be a port.
 */
function listImagesLike(image: string, text: string): readonly string[] {
  const candidates = text.split(/[\s"'=;]+/).filter(word => /^\w[\w./:-]*(:\w[\w.-]*|@sha256:\w+)$/.test(word))
  const isAddressOrMount = (word: string): boolean => /:\d{4,5}(:|$)|:\//.test(word)
  const images = candidates.filter(word => getRepositoryName(word) === getRepositoryName(image))
  return [...new Set(images.filter(word => word === image || !isAddressOrMount(word)))]
}

async function readImage(host: Host, { runtime, imageId }: Container, image: string): Promise<ReleaseAtStart> {
  const variables = { runtime, image }
  const { getValue } = parseKeyValues(
    await runScriptOrThrow(host, purpose, describeImageScript, { ...options, variables }),
  )
  if (getValue('id') === imageId) return { kind: 'unchanged' }

  // The official image works in the release's folder, and Bitnami's has a variable. Confluent's tags are its own.
  const tag = getRepositoryName(image) === 'zookeeper' ? image.replace(/.*:/, '') : ''
  const release =
    parseReleaseInName(getValue('folder') ?? '') ??
    parseReleaseNumber(getValue('APP_VERSION')) ??
    parseReleaseNumber(tag)
  return release ? { kind: 'release', release } : { kind: 'unknown', reason: `the image ${image} names none` }
}
