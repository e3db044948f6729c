// Simulated bootstrap host: serves the scripts that install and upgrade a node, and their packages, as `genconf/serve` does.
// Started with LAB_BOOTSTRAP={"version": installed version, "masters": [{"address": …}], "bootstrapUrl": own URL}.
// Files in the folder LAB_SERVE come first.
import { readFile } from 'node:fs/promises'
import { join, normalize } from 'node:path'
import { archivePath, archivesOf, upgradeScript } from './bundle.ts'
import { buildLabPackages, buildPackageList, type ClusterSpec, type Settings } from './genconf.ts'
import { type Answer, plain, serve } from './http.ts'
import { installScript } from './install-script.ts'
import type { Package } from './packages.ts'
import { newSetting, upgradeScriptPath, upgradeTarget } from './upgrade-script-path.ts'

const spec: ClusterSpec = JSON.parse(process.env.LAB_BOOTSTRAP ?? '{}')
const target = upgradeTarget(spec.version)

const files = new Map<string, Buffer>()
const packagesByPath = new Map<string, Package>()
const archives = new Map<string, Promise<Buffer | undefined>>()

/** Packs an archive when it is first asked for: most labs never install a package. */
function findArchive(path: string): Promise<Buffer | undefined> | undefined {
  const wanted = packagesByPath.get(path)
  if (!wanted) return undefined
  const packed = archives.get(path) ?? archivesOf([wanted]).then(([only]) => only?.[1])
  archives.set(path, packed)
  return packed
}

function addPackages(packages: readonly Package[]): void {
  for (const each of packages) packagesByPath.set(archivePath(each), each)
  const list = buildPackageList(packages)
  files.set(list.path, Buffer.from(list.content))
}

async function fromFolder(path: string): Promise<Buffer | undefined> {
  const folder = process.env.LAB_SERVE
  return folder ? readFile(join(folder, normalize(path))).catch(() => undefined) : undefined
}

async function addInstallScript(path: string, version: string, packages: readonly Package[]): Promise<void> {
  files.set(path, Buffer.from(await installScript({ ...spec, version, packages })))
}

/** What `dcos_generate_config.sh` leaves for one version and configuration. */
async function addUpgrade(to: string, changes?: Settings): Promise<void> {
  const packages = await buildLabPackages({ ...spec, version: to }, changes)
  addPackages(packages)
  if (!changes) await addInstallScript(`/${to}/dcos_install.sh`, to, packages)
  files.set(
    upgradeScriptPath(spec.version, to),
    Buffer.from(await upgradeScript({ ...spec, from: spec.version, to, packages })),
  )
}

// What is installed, another configuration of it, and a newer version.
const installed = await buildLabPackages(spec)
addPackages(installed)
// The second stays when an installer has put a newer script into LAB_SERVE.
for (const folder of ['', `/${spec.version}`])
  await addInstallScript(`${folder}/dcos_install.sh`, spec.version, installed)
await addUpgrade(target)
await addUpgrade(spec.version, newSetting)
const url = new URL(spec.bootstrapUrl)
await serve(url.hostname, Number(url.port === '' ? 80 : url.port), async ({ path }): Promise<Answer> => {
  const found = (await fromFolder(path)) ?? files.get(path) ?? (await findArchive(path))
  if (found === undefined) return plain(404, 'not found\n')
  return { status: 200, headers: { 'Content-Type': 'application/octet-stream' }, body: found }
})
console.log(`Node upgrade script URL: ${spec.bootstrapUrl}${upgradeScriptPath(spec.version, target)}`)
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(0))
