// Backs up the files needed to rebuild a member of an ensemble: settings, myid and systemd unit.

import { dirname } from 'node:path/posix'
import { readScript } from '../../base/shell/script.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../cluster/discovery/ensemble.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { summarizeNodeFilesArchive } from './node-files.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

/** The files next to zoo.cfg that zkEnv.sh, Debian's init script and the loggers read. */
const extraConfigFiles = ['java.env', 'zookeeper-env.sh', 'environment', 'log4j.properties', 'logback.xml']

const script = readScript(import.meta, 'scripts/pack-member-files.sh')

export const openMemberConfigFilesSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const { unit = '', runAs: user } = getEnsembleMember(ctx, from)
  const { config, dynamicConfig, dataDir } = ctx.setupAtLogin?.get(from) ?? (await inspectMemberHost(ctx, from))
  const extraFiles = extraConfigFiles.map(name => `${dirname(config)}/${name}`)
  const args = [config, ...(dynamicConfig === undefined ? [] : [dynamicConfig]), `${dataDir}/myid`, ...extraFiles]
  const host = await ctx.hosts.host(from)
  const { plain, result } = decodeWhileCopying(
    await host.stream(script, {
      purpose: 'copying its settings',
      as: { user },
      variables: { unit },
      args,
      idleTimeoutMs: streamIdleTimeoutMs,
      signal,
    }),
    summarizeNodeFilesArchive,
  )
  return { plain, content: () => ({ kind: 'node-files', from, files: result().files }) }
}
