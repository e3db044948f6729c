// Backs up the files needed to rebuild a member of an ensemble: settings, myid and systemd unit.
import { dirname } from 'node:path/posix'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../cluster/discovery/ensemble.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { summarizeNodeFilesArchive } from './node-files.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

/** The files next to zoo.cfg that zkEnv.sh, Debian's init script and the loggers read. */
const extraConfigFiles = ['java.env', 'zookeeper-env.sh', 'environment', 'log4j.properties', 'logback.xml']

/**
 * Packs the files of the unit `$1`, and those named by the other arguments. Missing files are skipped. tar exits with 1
 * if a file changed while it was read.
 */
const script = `set -uf
unit=$1
shift
[ -z "$unit" ] || set -- "$@" /etc/default/\${unit%.service} /etc/sysconfig/\${unit%.service} \\
  $(for key in FragmentPath DropInPaths; do systemctl show -p $key "$unit" 2>/dev/null | cut -d = -f 2-; done)
for file; do
  shift
  if [ -f "$file" ] && [ -r "$file" ]; then set -- "$@" ".$file"; fi
done
tar -C / -h --hard-dereference -cf - "$@" || [ $? -eq 1 ]`

export const openMemberConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const { unit = '', runAs: user } = getEnsembleMember(ctx, from)
  const { config, dynamicConfig = [], dataDir } = ctx.setupAtLogin?.get(from) ?? (await inspectMemberHost(ctx, from))
  const args = [
    unit,
    config,
    dynamicConfig,
    `${dataDir}/myid`,
    extraConfigFiles.map(name => `${dirname(config)}/${name}`),
  ].flat()
  const host = await ctx.hosts.host(from)
  const { plain, result } = decodeWhileCopying(
    await host.stream(script, {
      purpose: 'copying its settings',
      as: { user },
      args,
      idleTimeoutMs: streamIdleTimeoutMs,
      signal,
    }),
    summarizeNodeFilesArchive,
  )
  return { plain, content: () => ({ kind: 'node-files', from, files: result().files }) }
}
