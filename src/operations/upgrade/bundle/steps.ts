// The steps on the bootstrap host: keep the old configuration, generate a bundle, serve it.
import { Failed, refused } from '../../../base/errors.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { lastLines, lookAtScript, sayEnd, scriptEnd } from '../../../cluster/context/node-script.ts'
import { bootstrapName } from '../../../cluster/context/world.ts'
import { runningConfigScript } from '../../../cluster/dcos/config-yaml.ts'
import { fetchScript, versionsOfScript } from '../../../cluster/dcos/upgrade-script.ts'
import { askAsRoot } from '../../../cluster/discovery/node.ts'
import { askBootstrap, preparedBundles } from './bootstrap-host.ts'
import {
  differingScript,
  exchangeScript,
  foreignScript,
  generateScript,
  protectScript,
  unprotectedScript,
} from './scripts.ts'

export const protectServedFiles: Does<'protect-served-files'> = {
  look: async ({ genconf }, world) => ((await askBootstrap(world, unprotectedScript, genconf)) ? 'absent' : 'in-place'),

  async perform({ genconf }, world) {
    await askBootstrap(world, protectScript, genconf)
    return `other users can't write to ${genconf}/serve`
  },
}

/**
 * Saves the running configuration from a master, because config.yaml on the bootstrap host may already have been
 * edited.
 */
export const keepConfig: Does<'keep-config'> = {
  look: async ({ genconf, name }, world) =>
    (await askBootstrap(world, '[ ! -e "$1" ] || echo there', `${genconf}/${name}`)) ? 'in-place' : 'absent',

  async perform({ master, genconf, name }, world) {
    const text = await askAsRoot(world, master, runningConfigScript, {
      purpose: 'reading its configuration',
      timeoutMs: 30_000,
    })
    await askBootstrap(world, foreignScript, genconf, genconf)
    const host = await world.hosts.host(bootstrapName)
    await host.put(`${genconf}/${name}`, Buffer.from(text), { as: 'root', mode: 0o600 })
    return `${genconf}/${name}`
  },
}

export const generateBundle: Does<'generate-bundle'> = {
  async look(_action, world, context) {
    const { state } = await lookAtScript(world, bootstrapName, context)
    if (state === 'unclear') throw refused('the installer of an earlier run is still running', 'wait a few minutes')
    return state === 'running' ? 'under-way' : 'absent'
  },

  async perform(action, world, context) {
    const { master, genconf, installer, from, to } = action
    await askBootstrap(world, foreignScript, genconf, installer)
    const script = generateScript(action, context.run)
    const ended = await scriptEnd(world, { node: bootstrapName, script, says: 'installer' }, context)
    const problems = ended.tail.flatMap(line => /^problem: (.*?)\.?$/.exec(line)?.[1] ?? [])
    if (problems.length > 0) throw refused(problems.join('; '), 'correct that on the bootstrap host')
    const url = (await preparedBundles(world)).find(({ name }) => name === context.run)?.url
    if (!url) throw new Failed(`${sayEnd('script', ended)}, and left no bundle.${lastLines(ended)}`)

    const advice = `Make sure that bootstrap_url in config.yaml leads to ${genconf}/serve`
    const text = await fetchScript(await world.hosts.host(master), url).catch((error: unknown) => {
      throw error instanceof Failed ? new Failed(`${master} ${error.message}. ${advice}`) : error
    })
    const versions = versionsOfScript(text)
    if (versions?.from === from && versions.to === to) return url
    throw new Failed(`${url} is not a script that upgrades from ${from} to ${to}. ${advice}`)
  },
}

export const serveBundle: Does<'serve-bundle'> = {
  look: async ({ genconf, bundle }, world) =>
    (await askBootstrap(world, differingScript, genconf, bundle)).trim() ? 'absent' : 'in-place',

  perform: async ({ genconf, bundle }, world) =>
    `exchanged ${(await askBootstrap(world, exchangeScript, genconf, bundle)).trim()}`,
}
