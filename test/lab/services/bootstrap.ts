// Simulated bootstrap host: serves the node upgrade script and the packages it fetches, as `genconf/serve` does.
// Started with LAB_BOOTSTRAP={"version": installed version, "masters": count, "bootstrapUrl": own URL}.
import { spawn } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type Answer, plain, serve } from './http.ts'
import { imageCommit, type Package, packagesOf } from './packages.ts'
import { newSetting, upgradeScriptPath, upgradeTarget } from './upgrade-script-path.ts'

const spec: { version: string; masters: number; bootstrapUrl: string } = JSON.parse(process.env.LAB_BOOTSTRAP ?? '{}')
const target = upgradeTarget(spec.version)

async function upgradeScript(to: string, packages: readonly Package[]): Promise<string> {
  const template = await readFile(new URL('node-files/dcos_node_upgrade.sh', import.meta.url), 'utf8')
  const values: Readonly<Record<string, string>> = {
    dcos_image_commit: imageCommit(to),
    generation_date: new Date().toISOString(),
    bootstrap_url: spec.bootstrapUrl,
    cluster_packages: packages.map(({ id }) => id).join(' '),
    installed_cluster_version: spec.version,
    installer_version: to,
  }
  return template.replaceAll(/\{\{ (\w+) \}\}/g, (_, name: string) => values[name] ?? '')
}

/** One package as pkgpanda ships it: a .tar.xz of its folder. */
async function archive({ id, files }: Package, scratch: string): Promise<Buffer> {
  const folder = join(scratch, id)
  for (const { path, content, mode } of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true })
    await writeFile(join(folder, path), content, { mode })
  }
  return output('tar', ['-cJf', '-', '--owner=0', '--group=0', '-C', folder, '.'])
}

function output(command: string, args: readonly string[]): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    const chunks: Buffer[] = []
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk))
    child.once('error', reject)
    child.once('close', code =>
      code === 0 ? resolve(Buffer.concat(chunks)) : reject(new Error(`${command} exited with ${code}`)),
    )
  })
}

/** What `dcos_generate_config.sh` leaves for one version and configuration. */
async function generated(to: string, settings?: string): Promise<readonly [path: string, content: Buffer][]> {
  const packages = await packagesOf(to, spec.masters, settings)
  const scratch = await mkdtemp(join(tmpdir(), 'lab-bootstrap-'))
  try {
    const archives = packages.map(
      async (found): Promise<[string, Buffer]> => [
        `/packages/${found.name}/${found.id}.tar.xz`,
        await archive(found, scratch),
      ],
    )
    const script = Buffer.from(await upgradeScript(to, packages))
    return [[upgradeScriptPath(spec.version, to), script], ...(await Promise.all(archives))]
  } finally {
    await rm(scratch, { recursive: true })
  }
}

// A newer version, and another configuration of the one that is installed.
const files = new Map([...(await generated(target)), ...(await generated(spec.version, newSetting))])
const url = new URL(spec.bootstrapUrl)
await serve(url.hostname, Number(url.port === '' ? 80 : url.port), async ({ path }): Promise<Answer> => {
  const found = files.get(path)
  if (found === undefined) return plain(404, 'not found\n')
  return { status: 200, headers: { 'Content-Type': 'application/octet-stream' }, body: found }
})
console.log(`Node upgrade script URL: ${spec.bootstrapUrl}${upgradeScriptPath(spec.version, target)}`)
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(0))
