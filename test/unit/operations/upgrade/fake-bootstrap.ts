// A fake cluster whose bootstrap host is a folder: scripts really run there, with the simulated installer.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import { withVariables } from '../../../../src/base/shell/script.ts'
import type { Host, ScriptResult } from '../../../../src/clients/ssh/host.ts'
import { startStepScript } from '../../../../src/clients/ssh/step-scripts.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { readInstalledConfigYamlScript } from '../../../../src/cluster/dcos/config-yaml.ts'
import { dcosVersionFile, expandedConfigFile } from '../../../../src/cluster/dcos/master-files.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { repository } from '../../../lab/paths.ts'
import { userConfig } from '../../../lab/services/genconf.ts'
import { installerOf } from '../../../lab/services/installer.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'

export const entryFiles = [
  'bootstrap.latest',
  'cluster-package-list.latest',
  'cluster-package-info.json',
  'dcos_install.sh',
]

const settings = {
  bootstrap_url: 'http://bootstrap.example',
  cluster_name: 'orchard',
  exhibitor_storage_backend: 'static',
  master_discovery: 'static',
  master_list: ['127.0.0.11', '127.0.0.12', '127.0.0.13'],
}
const packages = ['mesos', 'java', 'dcos-config'].map(name => ({
  name,
  id: `${name}--1`,
  files: [{ path: 'pkginfo.json', content: '{}', mode: 0o644 }],
}))

const printed = (stdout: string): ScriptResult => ({ exit: 0, stdout, stderr: '' })

export type FakeBootstrap = Awaited<ReturnType<typeof fakeBootstrap>>

export async function fakeBootstrap() {
  const root = scratch()
  const [genconf, installer] = [join(root, 'genconf'), join(root, 'installer.sh')]
  const read = (path: string) => readFileSync(join(root, path), 'utf8')
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text, { mode: 0o755 })
  }
  const program = (name: string, script: string) => write(`bin/${name}`, `#!/bin/sh\n${script}\n`)
  const configure = (changes: Record<string, unknown>) =>
    write('genconf/config.yaml', stringify({ ...settings, ...changes }))
  configure({})
  for (const name of ['docker', 'pidof', 'sync']) program(name, '')
  for (const name of [...entryFiles, 'packages/java/java--1.tar.xz']) write(`genconf/serve/${name}`, 'old')
  for (const path of ['genconf/ip-detect', 'm1/detect_ip', 'm1/detect_ip_public']) write(path, 'echo eth0\n')
  write('m1/dcos-version.json', '{"dcos-variant": "open"}')
  write('installer.sh', await installerOf('2.2.1', packages, { node: process.execPath, repository }))

  function sh(script: string, args: readonly string[] = []): ScriptResult {
    const env = { PATH: `${root}/bin:${process.env.PATH}` }
    const { status, stdout, stderr } = spawnSync('sh', ['-c', script, 'sh', ...args], {
      env,
      cwd: root,
      encoding: 'utf8',
    })
    return { exit: status ?? 137, stdout, stderr }
  }

  // As the installer leaves them.
  sh('find genconf/serve -type d -exec chmod 777 {} +')

  const fake = fakeContext({
    agents: 1,
    store: createDirectoryStore(scratch()),
    file: { bootstrap: { host: 'bootstrap.example', genconf } },
  })
  const m1 = fake.node('m1')
  const bootstrap: Host = {
    ...m1.host,
    put: async (path, bytes, { mode }) => writeFileSync(path, bytes, { mode }),
    async run(script, options) {
      if (script === startStepScript) {
        const { exit, stdout, stderr } = sh(String(options.stdin))
        m1.steps.becomes = { exit, output: stdout + stderr }
      }
      const answer = m1.steps.answer(m1, script, options)
      return answer === undefined ? sh(withVariables(script, options.variables), options.args) : printed(answer)
    },
  }
  const master: Host = {
    ...m1.host,
    async run(script, options) {
      if (script === readInstalledConfigYamlScript) return printed(userConfig(settings))
      if ([dcosVersionFile, expandedConfigFile].some(file => script.includes(` /${file}`)) && !script.includes('\n'))
        return sh(script.replace('/opt/mesosphere/etc', 'm1'))
      const installed = options.args?.map(path => path.replace('/opt/mesosphere/bin', 'm1'))
      if (installed?.[0]?.startsWith('m1/')) return sh(script, installed)
      const served = options.args?.[0]?.replace(settings.bootstrap_url, 'genconf/serve')
      return served && existsSync(join(root, served)) ? printed(read(served)) : m1.host.run(script, options)
    },
  }
  const host = async (name: string) => ({ bootstrap, m1: master })[name] ?? fake.node(name).host
  const ctx: ClusterContext = { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } }
  const served = () => entryFiles.map(name => read(`genconf/serve/${name}`))
  return { ...fake, ctx, genconf, installer, read, write, program, configure, sh, served }
}
