// Simulates what runs in the installer's container (dcos/dcos dcos_installer), with a few of its validations.
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { parse } from 'yaml'
import { archivesOf, upgradeScript } from './bundle.ts'
import { buildPackageList, configurePackages, type Settings, sha1 } from './genconf.ts'
import { installScript } from './install-script.ts'
import type { Package } from './packages.ts'

const [imageFile = '', action, from = ''] = process.argv.slice(2)
const image: { version: string; packages: readonly Package[] } = JSON.parse(readFileSync(imageFile, 'utf8'))
const { version } = image

function end(exit: number, errors: readonly string[]): never {
  for (const error of errors) console.error(`\x1b[1;31m${error}\x1b[0m`)
  process.exit(exit)
}

function validate(settings: Settings): void {
  const { bootstrap_url: url, telemetry_enabled: telemetry = true, cluster_docker_credentials: credentials } = settings
  const errors = [
    ...['bootstrap_url', 'cluster_name', 'exhibitor_storage_backend', 'master_discovery'].map(
      key => !(key in settings) && `${key}: is missing, and has no default`,
    ),
    String(url).endsWith('/') && 'bootstrap_url: ends with a slash',
    !/^(true|false)$/.test(String(telemetry)) && `telemetry_enabled: ${telemetry} is neither true nor false`,
    typeof credentials === 'string' &&
      !credentials.startsWith('{') &&
      `cluster_docker_credentials: ${credentials} is not JSON`,
    !existsSync('genconf/ip-detect') && 'ip_detect_contents: there is no genconf/ip-detect',
  ].filter(error => error !== false)
  if (errors.length > 0) end(1, errors)
  // backend.py returns what its logger returns, so this is exit 0.
  if (settings.exhibitor_tls_required === true) end(0, ['No certificates for Exhibitor', '1: its TLS is switched off'])
}

const unpack = ({ files, ...rest }: Package): Package => ({
  ...rest,
  files: files.map(file => ({ ...file, content: Buffer.from(String(file.content), 'base64') })),
})

/** Only the archives that it builds itself, those of the configuration, get their mode from the umask. */
function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(`genconf/serve${path}`), { recursive: true })
  writeFileSync(`genconf/serve${path}`, content, { mode: path.includes('--setup_') ? 0o666 : 0o644 })
}

/** As Enterprise does (gen/exhibitor_tls_bootstrap.py). */
function makeAuthority(): void {
  for (const folder of ['bin', 'ca']) mkdirSync(`genconf/${folder}`, { recursive: true, mode: 0o700 })
  writeFileSync('genconf/bin/dcos-bootstrap-ca', '#!/bin/sh\n', { mode: 0o755 })
  const files = ['genconf/ca/root-cert.pem', 'genconf/ca/root-key.pem']
  if (!files.every(existsSync)) for (const file of files) writeFileSync(file, 'new', { mode: 0o600 })
}

async function generate(): Promise<void> {
  const settings: Settings = parse(readFileSync('genconf/config.yaml', 'utf8'), { version: '1.1' })
  console.error('reading config.yaml')
  validate(settings)
  if (settings.exhibitor_tls_enabled === true) makeAuthority()
  // As gen/util.py does, from 1.10 to 2.2: every folder from here on has mode 0777.
  process.umask(0)
  const bootstrapUrl = String(settings.bootstrap_url)
  const ipDetect = readFileSync('genconf/ip-detect', 'utf8')
  const packages = configurePackages(image.packages.map(unpack), { settings, ipDetect })
  const list = buildPackageList(packages)
  const info = packages.map(({ name, id }) => [name, { filename: `packages/${name}/${id}.tar.xz`, id }])
  for (const [path, content] of await archivesOf(packages)) write(path, content)
  write(list.path, list.content)
  write('/dcos_install.sh', await installScript({ version, bootstrapUrl, packages }))
  write('/cluster-package-info.json', JSON.stringify(Object.fromEntries(info)))
  write('/bootstrap.latest', sha1(`bootstrap ${version}`))
  write('/cluster-package-list.latest', list.id)
  if (action !== '--generate-node-upgrade-script') return
  const path = `/upgrade/${randomBytes(16).toString('hex')}/dcos_node_upgrade.sh`
  write(path, await upgradeScript({ from, to: version, bootstrapUrl, packages }))
  console.log(`Node upgrade script URL: ${bootstrapUrl}${path}`)
}

if (action === '--version') console.log(JSON.stringify({ variant: '', version }, null, 2))
else await generate()
