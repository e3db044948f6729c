// What the simulated installer generates for an upgrade: archives of packages, and the script that installs them.
import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { imageCommit, type Package } from './packages.ts'

interface Upgrade {
  readonly from: string
  readonly to: string
  readonly bootstrapUrl: string
  readonly packages: readonly Package[]
}

export async function upgradeScript({ from, to, bootstrapUrl, packages }: Upgrade): Promise<string> {
  const template = await readFile(new URL('node-files/dcos_node_upgrade.sh', import.meta.url), 'utf8')
  const values: Readonly<Record<string, string>> = {
    commit: imageCommit(to),
    time: new Date().toISOString(),
    url: bootstrapUrl,
    packages: packages.map(({ id }) => id).join(' '),
    from,
    to,
  }
  return template.replaceAll(/\{\{ (\w+) \}\}/g, (_, name: string) => values[name] ?? '')
}

export const archivePath = ({ name, id }: Package): string => `/packages/${name}/${id}.tar.xz`

/** As pkgpanda ships them, by the path where they are served. */
export async function archivesOf(packages: readonly Package[]): Promise<readonly (readonly [string, Buffer])[]> {
  const scratch = await mkdtemp(join(tmpdir(), 'lab-bootstrap-'))
  try {
    return await Promise.all(packages.map(async each => [archivePath(each), await archive(each, scratch)] as const))
  } finally {
    await rm(scratch, { recursive: true })
  }
}

async function archive({ id, files }: Package, scratch: string): Promise<Buffer> {
  const folder = join(scratch, id)
  for (const { path, content, mode } of files) {
    await mkdir(dirname(join(folder, path)), { recursive: true, mode: 0o755 })
    await writeFile(join(folder, path), content, { mode })
  }
  // At its default level, each xz sets up 94 MB, and every lab starts dozens of them.
  const options = ['--use-compress-program=xz -0', '--owner=0', '--group=0']
  await promisify(execFile)('tar', ['-cf', `${folder}.tar.xz`, ...options, '-C', folder, '.'])
  return readFile(`${folder}.tar.xz`)
}
