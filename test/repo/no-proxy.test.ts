// A node may have http_proxy set, and curl makes no exception for loopback or the cluster's own addresses.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const read = (file: string) => readFileSync(join(root, file), 'utf8')

/** These ask the bootstrap server or a store, which a site may reach only through its proxy. */
const outsideTheCluster = [
  'src/cluster/dcos/installer-settings.ts: curl -fsSL --max-time 50 "$1"',
  'src/cluster/dcos/scripts/install-dcos.sh: curl -fsSL --max-time 300 -o "$folder/dcos_install.sh"',
  'src/cluster/dcos/scripts/node-upgrade-script.sh: curl -fsSL --retry 5',
  'src/cluster/dcos/upgrade-script.ts: curl -fsSL --max-time 50 "$1"',
  'src/cluster/gates/nodes/hosts-ready.ts: curl -fsI',
  'src/operations/upgrade/find-script.ts: curl -fsI',
  'src/operations/upgrade/scripts/rehearse.sh: curl -fsSIL --max-time 30 --url "$url/packages/',
  'src/store/s3-errors.ts: curl -v',
]

test('every curl goes past the proxy, or is known to leave the cluster', () => {
  const calls = globSync('{src,commands,runbooks}/**/*.{ts,sh}', { cwd: root }).flatMap(file =>
    [
      ...read(file)
        .replaceAll(/^\s*(#|\/\/|\/?\*).*/gm, '')
        .matchAll(/\b(curl|wget) +(?:[-"'$]|http).*/g),
    ].map(([call]) => `${file}: ${call}`),
  )
  // In a script, -q keeps root's .curlrc out too.
  const isDirect = (call: string) => /\.sh: curl -q .*--noproxy '\*'|\.ts: curl .*--noproxy /.test(call)

  expect(calls.filter(call => !isDirect(call) && !outsideTheCluster.some(known => call.startsWith(known)))).toEqual([])
  expect(outsideTheCluster.filter(known => !calls.some(call => call.startsWith(known)))).toEqual([])
})

test.each(['src/cluster/dcos/scripts/diagnose-etcd.sh', 'src/backup/objects/scripts/export-etcd.sh'])(
  '%s keeps etcdctl from the proxy',
  file => {
    expect(read(file)).toMatch(/^export .*no_proxy='\*' NO_PROXY='\*'$/m)
  },
)
