// Builds the simulated dcos_generate_config.sh of a version: a script, and its packages behind it.
import { readFile } from 'node:fs/promises'
import type { Package } from './packages.ts'

/** `node` and `repository`: where these are on the host that runs it. */
export async function installerOf(
  version: string,
  packages: readonly Package[],
  { node, repository }: { node: string; repository: string },
): Promise<string> {
  const template = await readFile(new URL('node-files/dcos_generate_config.sh', import.meta.url), 'utf8')
  const packed = packages.map(({ files, ...rest }) => ({
    ...rest,
    files: files.map(file => ({ ...file, content: Buffer.from(file.content).toString('base64') })),
  }))
  const container = `'${node}' '${repository}/test/lab/services/installer-container.ts'`
  return `${template.replace('{{ container }}', container)}${JSON.stringify({ version, packages: packed })}\n`
}
