// Backs up a master's own files: identity, roles, certificates, configuration.

import { OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { switchUserShellFunctions } from '../../clients/ssh/other-user.ts'
import { clusterIdFile, dcosVersionFile, masterConfigFiles } from '../../cluster/dcos/master-files.ts'
import { parseDcosVersionFile } from '../../cluster/dcos/node.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { readStreamToBuffer } from '../../store/bytes.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

/** The size limit for a file that other users can write to, because root briefly keeps a copy on its own disk. */
const maxForeignFileBytes = 64 * 1024 * 1024

/**
 * Writes a tar of the paths in `$@` and of all files in the staging folder `$got`. A service may have chosen the names
 * in `$got`, so tar must not read them as options or escapes. They have no leading dot, so that `--exclude` does not
 * match them.
 */
export const packNodeFilesScript = `
find "$got" -type f -printf '%P\\0' >"$got.names"
[ ! -s "$got.names" ] || set -- "$@" -C "$got" --no-unquote --null -T "$got.names"
tar -h -cf - "$@" || [ $? -eq 1 ]
`

/**
 * Packs a master's configuration files. A user who can write to a folder could link to files there that only root can
 * read, so such a folder is read as that user, and root packs the result. tar exits with 1 if a file changed while it
 * was read; these files are small and written whole.
 */
const script = `set -uf
umask 077
${switchUserShellFunctions}
rootsFolder ${dcosctlDataDirOnNode}
got=${dcosctlDataDirOnNode}/node-files
rm -rf "$got"
mkdir "$got" || exit 2
trap 'rm -rf "$got" "$got.names" "$got.left-out"' EXIT
trap 'exit 143' HUP INT PIPE TERM

# $1 a file or folder, $2 what others can write to: the same, or above it.
readForRoot() {
  asWriter "$2"
  $as test -e "$1" || return 0
  $as find -L "$1" -type f >"$got.names"
  while read -r file; do
    case $file in *..*) refuse "$file is no name of a file";; "$1" | "$1"/*) ;; *) refuse "$file is not in $1";; esac
    mkdir -p "$got/\${file%/*}"
    $as head -c ${maxForeignFileBytes} -- "$file" </dev/null >"$got/$file" || refuse "who can write to $2 can't read $file there: chown or chmod it"
    [ "$(stat -c %s "$got/$file")" -lt ${maxForeignFileBytes} ] || refuse "$file is too large for a setting or a key"
    # No more rights than it had: it may be put back as it comes out of the archive.
    chown --reference="$2" "$got/$file" && chmod 640 "$got/$file"
  done <"$got.names"
}

for path in ${masterConfigFiles.join(' ')}; do
  theirs=$(foreign "/$path")
  if [ -n "$theirs" ]; then readForRoot "$path" "\${theirs%/.}"
  elif [ -e "$path" ]; then set -- "$@" "./$path"
  fi
done
[ $# -gt 0 ] || { echo 'none of the files of a master is there' >&2; exit 2; }
# Pack what links lead to, because DC/OS links into packages. Leave out links to nowhere.
find -L "$@" \\( -type d \\( ! -uid 0 -o -perm /002 -o -perm /020 ! -gid 0 \\) -o -type l \\) -prune -print 2>/dev/null >"$got.left-out"
while read -r path; do
  [ -L "$path" ] && [ ! -e "$path" ] || readForRoot "\${path#./}" "$path"
  set -- "--exclude=$path" "$@"
done <"$got.left-out"
${packNodeFilesScript}`

export const openMasterConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const host = await ctx.hosts.host(from)
  const stdout = await host.stream(script, {
    purpose: 'copying its settings',
    as: 'root',
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { plain, result } = decodeWhileCopying(stdout, async copy => {
    const { files, clusterId, version } = await summarizeNodeFilesArchive(copy)
    if (clusterId === ctx.file.cluster.id) return version === undefined ? { files } : { files, version }
    throw new OperationError(
      `the files of ${from} are of cluster ${clusterId ?? 'unknown'}, not of ${ctx.file.cluster.id}`,
    )
  })
  return { plain, content: () => ({ kind: 'node-files', from, ...result() }) }
}

interface NodeFilesSummary {
  readonly files: number
  readonly clusterId: string | undefined
  /** DC/OS version. */
  readonly version: string | undefined
}

/** The size limit for the cluster id file (a UUID) and the version file (a version and three other fields). */
const maxFactFileBytes = 65_536

/**
 * Reads a tar of a node's files, and returns the number of files, the cluster id and the DC/OS version.
 * @throws Error if the archive is damaged or cut off
 */
export async function summarizeNodeFilesArchive(tar: AsyncIterable<unknown>): Promise<NodeFilesSummary> {
  let files = 0
  const facts = new Map<string, string>()
  for await (const entry of readTarEntries(tar)) {
    const { name } = entry.header
    // Hold only the cluster id file and the version file in memory: other files in the archive may have any size.
    if (name === `./${clusterIdFile}` || name === `./${dcosVersionFile}`)
      facts.set(name, (await readStreamToBuffer(entry, maxFactFileBytes)).toString('utf8').trim())
    else for await (const _ of entry);
    if (entry.header.type === 'file') files++
    if (entry.header.type === 'symlink') throw new OperationError(`${name} is a link, not what it leads to`)
  }
  return {
    files,
    clusterId: facts.get(`./${clusterIdFile}`),
    version: parseDcosVersionFile(facts.get(`./${dcosVersionFile}`)),
  }
}
