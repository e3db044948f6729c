// Writes the backup's keys of etcd's v2 API into the restored etcd. Docker keeps its Calico network there.

import { readV2KeysFromEtcdArchive } from '../../../backup/objects/etcd.ts'
import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatCount } from '../../../base/text/format.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ActionHandler } from '../../../cluster/context/cluster-context.ts'
import type { EtcdV2Key } from '../../../formats/etcd/v2-keys.ts'

const script = readScript(import.meta, 'scripts/write-v2-keys.sh')

const formatRequest = ({ key, value }: EtcdV2Key): string =>
  `${key.split('/').map(encodeURIComponent).join('/')} ${value === undefined ? 'dir=true' : `value=${encodeURIComponent(value)}`}\n`

export const restoreEtcdV2KeysHandler: ActionHandler<'restore-etcd-v2-keys'> = {
  probe: async () => 'absent',

  async perform({ node, source }, ctx, { signal }) {
    const v2Keys = await readV2KeysFromEtcdArchive((await openBackupObjectPinnedByDigest(ctx, source)).plain())
    if (v2Keys.length === 0) return 'the backup has none'
    const host = await ctx.hosts.host(node)
    await runScriptOrThrow(host, 'writing keys to etcd', script, {
      runAs: 'root',
      variables: { address: host.address },
      stdin: Buffer.from(v2Keys.map(formatRequest).join('')),
      timeoutMs: 60_000 + 200 * v2Keys.length,
      signal,
    })
    return formatCount(v2Keys.length, 'key')
  },
}
