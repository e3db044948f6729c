// Gets a release of ZooKeeper onto the control host, and checks what is in it. Writes nothing.
import { createHash } from 'node:crypto'
import { normalize } from 'node:path/posix'
import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { errorMessage, OperationError, refusedError } from '../../base/errors.ts'
import { readSmallFileBytes } from '../../base/files/small-file.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { sendSmallRequest } from '../../clients/http/small-request.ts'
import { getProxyOptions } from '../../cluster/config/proxy-options.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import { type ContextWithCache, oncePerContext } from '../../cluster/context/cache.ts'
import type { ContextWithClusterFile } from '../../cluster/context/cluster-kind.ts'
import { readTarEntries } from '../../formats/tar.ts'
import type { PinnedArchive } from '../../plan/actions/member.ts'

/** Apache's archives have 10 to 40 MB. */
const maxArchiveBytes = 256 * 2 ** 20
const maxUnpackedBytes = 2 ** 30
const downloadTimeoutMs = 20 * 60_000
const answerTimeoutMs = 30_000
const maxRedirects = 5

export const isWebUrl = (archiveLocation: string): boolean => /^https?:\/\//i.test(archiveLocation)

/** The members of a run share one download. */
const getLoadedArchives = oncePerContext(() => new Map<string, Promise<Buffer>>())

/**
 * Returns the archive's bytes.
 * @throws DcosctlError REFUSED if it can't be had, has another digest, or is not a binary release of this version
 */
export function loadArchive(
  ctx: ContextWithClusterFile & ContextWithCache,
  pinned: PinnedArchive,
  version: string,
): Promise<Buffer> {
  return getLoadedArchives(ctx).getOrInsertComputed(`${pinned.sha512} ${version}`, () =>
    readAndCheck(ctx, pinned, version),
  )
}

async function readAndCheck(ctx: ContextWithClusterFile, { source, sha512 }: PinnedArchive, zookeeperVersion: string) {
  const archivePromise = isWebUrl(source)
    ? withWaitIndicator('the download from', new URL(source).host, download(ctx, new URL(source)))
    : readSmallFileBytes(source, maxArchiveBytes)
  const archiveBytes = await archivePromise.catch((error: unknown) => {
    const suggestions = isWebUrl(source) ? ['this host downloads it; or get it another way, and name the file'] : []
    throw refusedError(`${source} can't be read: ${errorMessage(error).replace(/\.$/, '')}.`, ...suggestions)
  })
  const actualSha512 = createHash('sha512').update(archiveBytes).digest('hex')
  if (actualSha512 !== sha512)
    throw refusedError(
      `${source} is not the archive with this SHA-512: its digest begins ${actualSha512.slice(0, 16)}, not ${sha512.slice(0, 16)}.`,
      'download it again, and take the digest from the .sha512 file of the release',
    )
  const archiveContentProblem = await findArchiveProblem(archiveBytes, zookeeperVersion).catch(
    (error: unknown) => `it is not a whole .tar.gz (${errorMessage(error)})`,
  )
  if (archiveContentProblem === undefined) return archiveBytes
  throw refusedError(
    `${source} can't be installed: ${archiveContentProblem}.`,
    `take ${getReleaseFolderName(zookeeperVersion)}.tar.gz as Apache has published it`,
  )
}

/** The folder in Apache's archive. */
export const getReleaseFolderName = (zookeeperVersion: string): string =>
  zookeeperVersion.startsWith('3.4.') ? `zookeeper-${zookeeperVersion}` : `apache-zookeeper-${zookeeperVersion}-bin`

/** Links are refused, because a later entry could be written through one. Apache's archives have none. */
export async function findArchiveProblem(archiveBytes: Buffer, wantedVersion: string): Promise<string | undefined> {
  const topFolders = new Set<string>()
  const jarVersions = new Set<string>()
  let unpackedByteCount = 0
  for await (const tarEntry of readTarEntries(Readable.from([archiveBytes]).pipe(createGunzip()))) {
    const { name, type, size: entryBytes = 0 } = tarEntry.header
    tarEntry.resume()
    const [topFolder = '', ...subSegments] = name.split('/').filter(segment => segment !== '' && segment !== '.')
    if (name.startsWith('/') || [topFolder, ...subSegments].includes('..')) return `its entry ${name} leaves the folder`
    if (type !== 'file' && type !== 'directory') return `its entry ${name} is no file or folder, but a ${type}`
    unpackedByteCount += 512 + entryBytes
    if (unpackedByteCount > maxUnpackedBytes) return 'it unpacks to more than 1 GiB'
    // macOS adds files that begin with `._`.
    if (topFolder !== '' && !topFolder.startsWith('._')) topFolders.add(topFolder)
    const [, jarVersion] = /^(?:lib\/)?zookeeper-(\d+\.\d+\.\d+)\.jar$/.exec(subSegments.join('/')) ?? []
    if (jarVersion) jarVersions.add(jarVersion)
  }
  if (topFolders.size !== 1) return 'it does not hold exactly one folder'
  if (jarVersions.size === 0) return 'it has no jar of ZooKeeper, like the archive of its source'
  return jarVersions.size === 1 && jarVersions.has(wantedVersion)
    ? undefined
    : `it holds ${[...jarVersions].join(' and ')}, not ${wantedVersion}`
}

/** Returns the names of the jars in the `lib` of an archive that `loadArchive` has checked. */
export async function listArchiveJars(archiveBytes: Buffer): Promise<readonly string[]> {
  const jarNames: string[] = []
  for await (const tarEntry of readTarEntries(Readable.from([archiveBytes]).pipe(createGunzip()))) {
    tarEntry.resume()
    const [, jarName] = /^[^/]+\/lib\/([^/]+\.jar)$/.exec(normalize(tarEntry.header.name)) ?? []
    if (jarName) jarNames.push(jarName)
  }
  return jarNames
}

async function download({ file: clusterFile }: ContextWithClusterFile, startUrl: URL): Promise<Buffer> {
  const archiveServerSettings = clusterFile.upgrade.archiveServer
  let currentUrl = new URL(startUrl)
  for (let redirectCount = 0; redirectCount <= maxRedirects; redirectCount++) {
    const requestUrl = new URL(currentUrl)
    if (archiveServerSettings && currentUrl.origin === new URL(archiveServerSettings.url).origin) {
      const loginSecret = await readSecret('upgrade.archiveServer.login', archiveServerSettings.login, process.env)
      const [loginUser = '', password = ''] = loginSecret.reveal().split(/:(.*)/s, 2)
      Object.assign(requestUrl, { username: encodeURIComponent(loginUser), password: encodeURIComponent(password) })
    }
    const requestOptions = { method: 'GET', timeoutMs: downloadTimeoutMs, answerTimeoutMs } as const
    const { status, response, discard } = await sendSmallRequest(
      requestUrl,
      requestOptions,
      getProxyOptions(clusterFile),
    )
    if (status === 200) return readBody(response)
    discard()
    const { location: redirectTarget } = response.headers
    if (status < 300 || status >= 400 || !redirectTarget) {
      const loginSuggestion =
        status === 401 || status === 403 ? '; a login goes into upgrade.archiveServer in the cluster file' : ''
      throw new OperationError(`${currentUrl.host} answered ${status}${loginSuggestion}`)
    }
    currentUrl = new URL(redirectTarget, currentUrl)
  }
  throw new OperationError(`it redirects more than ${maxRedirects} times`)
}

async function readBody(responseBody: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = []
  let receivedByteCount = 0
  for await (const chunk of responseBody) {
    receivedByteCount += chunk.length
    if (receivedByteCount > maxArchiveBytes) throw new OperationError('it is larger than 256 MiB')
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
