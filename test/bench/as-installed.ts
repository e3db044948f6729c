// Runs a script of a bench as dcosctl runs where it is installed: bundled, with the flags of bin/dcosctl.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { rolldown } from 'rolldown'
import { embedScripts } from '../../bin/embed-scripts.ts'
import { repository } from '../lab/paths.ts'

/** Node takes a second and 45 MB to strip the types of all sources as it loads them. */
export async function asInstalled(script: string, folder: string): Promise<readonly string[]> {
  const build = await rolldown({
    input: { main: join(import.meta.dirname, script) },
    platform: 'node',
    plugins: [embedScripts],
    resolve: { mainFields: ['module', 'main'] },
    external: [/\.node$/, 'cpu-features'],
    transform: { define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' } },
  })
  const dir = join(folder, script)
  await build.write({ dir, format: 'esm', entryFileNames: '[name].mjs', chunkFileNames: '[name]-[hash].mjs' })
  await build.close()
  const flags = readFileSync(join(repository, 'bin/dcosctl'), 'utf8').match(/--[a-z-]+-size=\d+/g) ?? []
  return [process.execPath, ...flags, join(dir, 'main.mjs')]
}
