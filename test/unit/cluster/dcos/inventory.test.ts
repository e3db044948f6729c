// What a reinstallation reads from a master and from the bootstrap host, on the files of the lab.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { nodeInventoryScript, parseNodeInventory } from '../../../../src/cluster/dcos/inventory.ts'
import { hashInstallerPackageIds } from '../../../../src/cluster/dcos/package-list.ts'
import { hashPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import { buildLabPackages, buildPackageList } from '../../../lab/services/genconf.ts'
import { installScript } from '../../../lab/services/install-script.ts'
import { scratch } from '../../../utils/scratch.ts'

test('the bootstrap URL is that of the running configuration, not that of the first installation', () => {
  const root = scratch()
  const expanded = {
    a_quoted_copy: '{"bootstrap_url": "http://quoted"}',
    bootstrap_url: 'http://bootstrap/2.2.1',
    exhibitor_bootstrap_url: 'http://other',
  }
  const files = {
    'etc/mesosphere/setup-flags/repository-url': 'http://bootstrap/2.1.1\n',
    'opt/mesosphere/etc/expanded.config.json': JSON.stringify(expanded, null, 2),
  }
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }

  const script = nodeInventoryScript.replaceAll(/ \/(?=opt\/|etc\/|var\/)/g, ` ${root}/`)

  expect(parseNodeInventory(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).bootstrapUrl).toBe(
    'http://bootstrap/2.2.1',
  )
})

test("the lab's dcos_install.sh names its packages by the id of a served list", async () => {
  const spec = { version: '2.1.1', masters: [{ address: '10.77.0.11' }], bootstrapUrl: 'http://bootstrap' }
  const packages = await buildLabPackages(spec)
  const list = buildPackageList(packages)
  const download = async (url: string) => (url === `http://bootstrap${list.path}` ? list.content : '')

  const found = await hashInstallerPackageIds(
    await installScript({ ...spec, packages }),
    'http://mirror/x.sh',
    download,
  )

  expect(found).toBe(hashPackageIds(packages.map(({ id }) => id)))
  expect(buildPackageList(await buildLabPackages(spec, { cluster_name: 'other' })).id).not.toBe(list.id)
})
