// Starts a scratch etcd from a backup's snapshot, on this machine or on a master, and compares every key.
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { dirname } from 'node:path/posix'
import { text } from 'node:stream/consumers'
import { errorMessage } from '../../base/errors.ts'
import { formatOutputTail } from '../../clients/ssh/errors.ts'
import type { ScriptResult } from '../../clients/ssh/host.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { etcdctlPath } from '../../cluster/dcos/programs.ts'
import { etcdDataLocation } from '../../cluster/dcos/service-data.ts'
import { EtcdSnapshotDamageError } from '../../formats/etcd/bolt.ts'
import { type EtcdSnapshotSummary, summarizeEtcdSnapshot } from '../../formats/etcd/snapshot.ts'

export type EtcdDrillResult = { readonly place: string } & (
  | { readonly is: 'loaded'; readonly version: string; readonly keys: number; readonly revision: number }
  /** The snapshot is at fault. */
  | { readonly is: 'failed'; readonly why: string }
  /** Nothing was proven, for a reason that may lie with the machine. */
  | { readonly is: 'skipped'; readonly why: string }
)

/** `$1` is a folder to search first for etcd's programs, `$2` the folder for temporary files. */
const prologueScript = `set -u
umask 077
fail() { echo "$*" >&2; exit 4; }
[ -z "$1" ] || PATH=$1:$PATH
temporary=$2
shift 2
# Variables such as ETCD_DATA_DIR or ETCDCTL_ENDPOINTS must not lead to a real etcd.
clean() { env -i PATH="$PATH" ETCDCTL_API=3 "$@"; }
`

/** Prints etcd's version, if there is room for it. `$1` and `$2` are the KiB needed on disk and in memory. */
const checkPlaceScript = `${prologueScript}
version=$(clean etcd --version 2>/dev/null) && command -v etcdctl >/dev/null || fail 'etcd and etcdctl are not installed there'
[ "$(df -Pk "$temporary" | awk 'NR == 2 { print $4 }')" -ge "$1" ] || fail "$temporary has less than $1 KiB free"
[ "$(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo)" -ge "$2" ] || fail "less than $2 KiB of memory are available"
echo "$version" | sed -n '1s/.* //p'`

const maxServerSeconds = 600

/**
 * Restores the snapshot on stdin, and prints the digest of all keys and values at the revision `$1`. The server opens
 * no port: these URLs are sockets in its private folder. The script cleans up by itself, also if dcosctl is gone.
 */
const loadSnapshotScript = `${prologueScript}
folder=$(mktemp -d "$temporary/dcosctl-etcd.XXXXXXXX") && cd "$folder" || exit
server=''
trap '[ -z "$server" ] || { kill "$server" 2>/dev/null; wait "$server"; }; cd /; rm -rf "$folder"' EXIT
trap 'exit 143' HUP INT PIPE TERM
client=unix://localhost:1 peer=unix://localhost:2
member="--name=drill --data-dir=data --initial-cluster=drill=$peer --initial-advertise-peer-urls=$peer"
cat >snapshot.db || exit
# Since 3.6, only etcdutl restores.
restorer=$(command -v etcdutl || command -v etcdctl)
clean nice -n 19 "$restorer" snapshot restore snapshot.db $member >log 2>&1 || fail "$(tail -n 1 log)"
env -i PATH="$PATH" timeout -k 5 ${maxServerSeconds} nice -n 19 etcd $member --listen-peer-urls=$peer \\
  --listen-client-urls=$client --advertise-client-urls=$client </dev/null >log 2>&1 &
server=$!
ask() { clean etcdctl --endpoints=$client "$@" 2>error; }
due=$(($(date +%s) + 120))
until ask --command-timeout=2s get dcosctl >/dev/null; do
  ! grep -q 'user name' error || fail 'it starts, but shows its keys only after a login'
  kill -0 "$server" 2>/dev/null && [ "$(date +%s)" -lt "$due" ] || fail "etcd does not serve: $(tail -n 1 log)"
  sleep 1
done
digest=$({ ask --command-timeout=300s get '' --from-key --rev="$1" || : >failed; } | sha256sum)
[ ! -e failed ] || fail "$(tail -n 1 error)"
echo "\${digest%% *}"`

type RunScript = (script: string, args: readonly string[], stdin?: Uint8Array) => Promise<ScriptResult>

const runLocally: RunScript = async (script, args, stdin) => {
  const child = spawn('/bin/sh', ['-c', script, 'dcosctl-drill', '', process.env.TMPDIR || '/tmp', ...args])
  child.stdin.on('error', () => {}) // A script that ends early says why.
  child.stdin.end(stdin)
  const [stdout, stderr, [exit]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
  return { exit: exit ?? 1, stdout, stderr }
}

const runOnMaster =
  (ctx: ClusterContext, node: string): RunScript =>
  async (script, args, stdin) =>
    (await ctx.hosts.host(node)).run(script, {
      purpose: 'a drill of etcd',
      as: etcdDataLocation,
      args: [dirname(etcdctlPath), '/var/tmp', ...args],
      timeoutMs: (maxServerSeconds + 120) * 1000,
      ...(stdin && { stdin }),
    })

interface EtcdDrillRequest {
  /** The master to run on. Undefined means this machine. */
  readonly node: string | undefined
  readonly snapshotBytes: number
  /** Called only if there is an etcd. */
  readSnapshot(): Promise<Buffer>
}

/** Returns what a real etcd makes of the snapshot. @throws NodeError, StoreError */
export async function runEtcdDrill(ctx: ClusterContext, request: EtcdDrillRequest): Promise<EtcdDrillResult> {
  const { node, snapshotBytes } = request
  const [place, run] = node === undefined ? ['on this host', runLocally] : [`on ${node}`, runOnMaster(ctx, node)]
  const skipped = ({ stderr }: ScriptResult) => ({ place, is: 'skipped', why: formatOutputTail(stderr) }) as const
  // Besides what the drill needs, a gigabyte of disk and half a gigabyte of memory must stay free.
  const sizeKib = Math.ceil(snapshotBytes / 1024)
  const found = await run(checkPlaceScript, [2 * sizeKib + 1200 * 1024, 4 * sizeKib + 600 * 1024].map(String))
  if (found.exit !== 0) return skipped(found)
  const snapshot = await request.readSnapshot()
  let summary: EtcdSnapshotSummary
  try {
    summary = summarizeEtcdSnapshot(snapshot)
  } catch (error) {
    return { place, is: error instanceof EtcdSnapshotDamageError ? 'failed' : 'skipped', why: errorMessage(error) }
  }
  const loaded = await run(loadSnapshotScript, [String(summary.revision)], snapshot)
  if (loaded.exit !== 0) return skipped(loaded)
  if (loaded.stdout.trim() !== digestAsEtcdctlPrints(summary))
    return { place, is: 'failed', why: 'etcd serves other keys or values than the snapshot holds' }
  return { place, is: 'loaded', version: found.stdout.trim(), keys: summary.keys.size, revision: summary.revision }
}

/** `etcdctl get` prints each key and each value on a line, in the order of the keys' bytes. */
function digestAsEtcdctlPrints({ keys }: EtcdSnapshotSummary): string {
  const hash = createHash('sha256')
  for (const [key, value] of [...keys].sort(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(`${key}\n`, 'latin1').update(value).update('\n')
  return hash.digest('hex')
}
