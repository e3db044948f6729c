// Builds what is installed: one folder with a chunk per command, so that a start loads only what it needs.
// Usage: node bin/build.ts [FOLDER [PART…]]     FOLDER is dist. A PART is something that bin/release adds, for sbom.ts
import { copyFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Plugin as Commands } from '@oclif/core'
import { type Plugin, type RolldownOutput, rolldown } from 'rolldown'
import { findBundledPackages } from './bundled-packages.ts'
import { embedScripts } from './embed-scripts.ts'
import { licencesOf } from './licences.ts'
import { sbomOf } from './sbom.ts'

const root = resolve(import.meta.dirname, '..')
const folder = resolve(process.argv[2] ?? join(root, 'dist'))

/** Every command is an entry of its own, in the place where oclif looks for it. */
function entries(): Record<string, string> {
  const commands = readdirSync(join(root, 'commands'), { recursive: true, encoding: 'utf8' })
    .filter(path => path.endsWith('.ts'))
    .map(path => join('commands', path.slice(0, -'.ts'.length)))
  return Object.fromEntries([
    ...commands.map(name => [name, join(root, `${name}.ts`)]),
    ['bin/run', join(root, 'bin/run.js')],
    ['src/cli/help', join(root, 'src/cli/help.ts')],
    ['src/cli/unknown-command', join(root, 'src/cli/unknown-command.ts')],
  ])
}

/**
 * Node takes 2 ms for each file that it loads, however small. So what is used together is in one file, and what few commands
 * need stays out of it.
 */
const groups = [
  { name: 'http', test: /^\0http$/, priority: 5 },
  { name: 'oclif', test: /node_modules\/@oclif\/|\/src\/cli\/base-command/, priority: 4 },
  // Nothing of ours: a group takes in all that its modules import, and then every command would load the SDK.
  { name: 'aws-sdk', test: /node_modules\/@(aws-sdk|smithy)\//, priority: 3 },
  { name: 'config', test: /node_modules\/(zod|yaml)\/|\/src\/cluster\/config\/load/, priority: 2 },
  // Each of these is the modules that it names, and what they import but the groups above lack.
  { name: 'base', test: /\/src\/(base\/|cli\/(run-flags|progress\/command-waits))/, priority: 1.4 },
  { name: 'inspect', test: /\/src\/backup\/inspect\/zookeeper\.ts/, priority: 1.3 },
  {
    name: 'cluster',
    test: /\/src\/(cluster\/config\/proxy-options\.ts|entry\/list-backups\.ts|clients\/http\/(?!tunnel)|store\/directory\.ts)/,
    priority: 1.2,
  },
  // Without this group, `status` and `check` would load all runbooks.
  {
    name: 'health',
    test: /\/src\/health\/(status\/collectors|checklist\/run-checklist|causes\/complete-diagnosis|checks\/)/,
    priority: 1.15,
  },
  { name: 'runs', test: /\/src\/runs\/(start|reports\/format-run)\.ts/, priority: 1.1 },
]

/** `import 'node:http'` also loads Node's WebSocket client, which takes 50 ms. `getBuiltinModule` does not. */
const lightHttp: Plugin = {
  name: 'light-http',
  resolveId: id => (/^(node:)?http$/.test(id) ? '\0http' : null),
  load: id => (id === '\0http' ? "module.exports = process.getBuiltinModule('node:http')" : null),
}

async function bundle(): Promise<RolldownOutput> {
  const build = await rolldown({
    cwd: root,
    input: entries(),
    platform: 'node',
    plugins: [lightHttp, embedScripts],
    // A dynamic import still saves a checkout from loading the module.
    checks: { ineffectiveDynamicImport: false },
    resolve: { mainFields: ['module', 'main'] },
    // Optional native parts of ssh2: it does without them.
    external: [/\.node$/, 'cpu-features'],
    transform: { define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' } },
  })
  try {
    return await build.write({
      dir: folder,
      format: 'esm',
      entryFileNames: '[name].js',
      chunkFileNames: 'chunks/[name]-[hash].js',
      codeSplitting: { groups },
    })
  } finally {
    await build.close()
  }
}

/** What oclif reads at each start instead of loading all commands. Fails where one does not load. */
async function manifest(): Promise<object> {
  const plugin = new Commands({ root: folder, ignoreManifest: true, errorOnManifestCreate: true })
  await plugin.load()
  return plugin.manifest
}

const write = (name: string, content: object) => writeFileSync(join(folder, name), `${JSON.stringify(content)}\n`)

rmSync(folder, { recursive: true, force: true })
mkdirSync(join(folder, 'bin'), { recursive: true })
const { output } = await bundle()
copyFileSync(join(root, 'bin/dcosctl'), join(folder, 'bin/dcosctl'))
cpSync(join(root, 'runbooks/cluster-file.schema.json'), join(folder, 'runbooks/cluster-file.schema.json'))
const packages = findBundledPackages(output.flatMap(part => (part.type === 'chunk' ? part.moduleIds : [])))
writeFileSync(join(folder, 'THIRD-PARTY-LICENCES.txt'), licencesOf(packages))
const { name, version, description, license, type, engines, oclif } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
)
write('package.json', { name, version, description, license, type, engines, oclif })
write('sbom.cdx.json', sbomOf({ name, version, license }, packages, process.argv.slice(3)))
write('oclif.manifest.json', await manifest())
