// Generated configurations mean the same to dcosctl as to the real ssh, or dcosctl names the line that it can't follow.
// SSH_CONFIGS=500 tries that many.
// @module-tag heavy
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { resolveSshHostSettings, type SshHostSettings } from '../../../../../src/clients/ssh/config/host-settings.ts'
import { resolveSshRoute } from '../../../../../src/clients/ssh/route.ts'
import { createSshFileCache } from '../../../../../src/clients/ssh/ssh-files.ts'
import { notInstalled, unless } from '../../../../utils/needs.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { type GeneratedConfig, generateConfigs } from './generated-configs.ts'
import { dumpSshConfig, expandWithSsh, routeWithSsh, type SshDump, SshRefusal, withTestHome } from './real-ssh.ts'

const configs = await generateConfigs(Number(process.env.SSH_CONFIGS ?? 100))

function writeHome({ files }: GeneratedConfig): string {
  const home = scratch()
  vi.stubEnv('HOME', home)
  vi.stubEnv('KEYS', '/keys')
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, '.ssh', name)), { recursive: true })
    writeFileSync(join(home, '.ssh', name), text.replaceAll('HOME_DIR', home), { mode: 0o600 })
  }
  return join(home, '.ssh/config')
}

/** Returns the text of the line that a message names first. */
function namedLine(message: string): string {
  const [, path, number] = /(\/[^:]*\/\.ssh\/[^:]+):(\d+): /.exec(message) ?? []
  return path ? (readFileSync(path, 'utf8').split('\n')[Number(number) - 1] ?? '') : ''
}

/** The keywords whose values are compared, and those that say nothing about route, login or host key. */
const accountedFor =
  /^(host|hostname|user|port|identit.*|certificatefile|.*knownhostsfile|revokedhostkeys|hostkeyalias|addressfamily|proxy.*|forwardagent|sendenv|updatehostkeys)$/

function expectSameSettings(config: string, { destination }: GeneratedConfig, ours: SshHostSettings, dump: SshDump) {
  const defaults = dumpSshConfig('/dev/null', destination)
  const set = (keyword: string) =>
    `${dump.get(keyword)}` === `${defaults.get(keyword)}` ? undefined : dump.get(keyword)
  const paths = (list: readonly (string | undefined)[] | undefined) => withTestHome(list?.join(' ') ?? '')
  expect({
    identityFiles: paths(ours.identityFiles),
    certificateFiles: paths(ours.certificateFiles),
    identitiesOnly: ours.identitiesOnly,
    identityAgent: paths([ours.identityAgent]),
    userKnownHostsFiles: paths(ours.userKnownHostsFiles),
    globalKnownHostsFiles: paths(ours.globalKnownHostsFiles),
    revokedKeysFile: ours.revokedKeysFile,
    hostKeyAlias: ours.hostKeyAlias,
    addressFamily: ours.addressFamily,
  }).toEqual({
    identityFiles: paths([expandWithSsh(config, destination, 'paths', set('identityfile') ?? [])]),
    certificateFiles: paths(set('certificatefile')),
    identitiesOnly: set('identitiesonly') !== undefined,
    identityAgent: paths(set('identityagent')),
    userKnownHostsFiles: paths(set('userknownhostsfile')),
    globalKnownHostsFiles: paths(set('globalknownhostsfile')),
    revokedKeysFile: set('revokedhostkeys')?.[0],
    hostKeyAlias: set('hostkeyalias')?.[0],
    addressFamily: { inet: 4, inet6: 6 }[set('addressfamily')?.[0] ?? ''],
  })
  const named = ours.notes.map(({ text }) => `${text} ${namedLine(text)}`.toLowerCase()).join('\n')
  const unfollowed = [...dump.keys()].filter(keyword => set(keyword) && !accountedFor.test(keyword))
  expect(unfollowed.filter(keyword => !named.includes(keyword))).toEqual([])
}

async function compare(generated: GeneratedConfig): Promise<'agrees' | 'names the cause' | 'ssh refuses it too'> {
  const [config, { destination }, files] = [writeHome(generated), generated, createSshFileCache()]
  const node = { name: 'node', address: '192.0.2.1', ...destination }
  const route = await resolveSshRoute(node, { identities: [], knownHosts: [], config }, files).catch(
    (error: Error) => error,
  )
  const notes = route instanceof Error ? [] : route.flatMap(hop => hop.configNotes)
  let theirs: ReturnType<typeof routeWithSsh>
  try {
    theirs = routeWithSsh(config, destination)
  } catch (error) {
    if (!(error instanceof SshRefusal)) throw error
    const messages =
      route instanceof Error
        ? [route.message]
        : notes.filter(({ concern }) => concern === 'always').map(({ text }) => text)
    expect(messages.map(namedLine).join(''), error.message).not.toBe('')
    return 'ssh refuses it too'
  }
  if (route instanceof Error) {
    expect(namedLine(route.message), route.message).toMatch(
      /exec|CanonicalizeHostname yes|KnownHostsCommand|Fdpass yes/,
    )
    return 'names the cause'
  }
  const skipsCommand = theirs[0]?.command !== undefined && route[0]?.proxyCommand === undefined
  if (skipsCommand && notes.some(({ text }) => text.includes('some versions of ssh'))) return 'names the cause'
  expect(
    route.map(({ host, port, user, proxyCommand }) => ({ host, port, user, command: proxyCommand?.command })),
  ).toEqual(theirs)
  const ours = await resolveSshHostSettings(config, destination, files)
  if (ours.notes.some(({ text }) => /exec/.test(namedLine(text)))) return 'names the cause'
  expectSameSettings(config, generated, ours, dumpSshConfig(config, destination))
  return 'agrees'
}

describe('against `ssh -G`', unless(notInstalled(['ssh'])), () => {
  test(`none of ${configs.length} configurations differs silently, and most agree`, async () => {
    const outcomes: string[] = []
    for (const generated of configs) {
      const outcome = await compare(generated).catch((error: Error) => {
        const shown = Object.entries(generated.files).map(([name, text]) => `--- ${name}\n${text}`)
        error.message += `\nfor ${JSON.stringify(generated.destination)} with\n${shown.join('\n')}`
        throw error
      })
      outcomes.push(outcome)
    }

    const counts = [...Map.groupBy(outcomes, outcome => outcome)].map(([name, all]) => `${name}: ${all.length}`)
    if (process.env.SSH_CONFIGS) process.stdout.write(`${counts.join(', ')}\n`)
    expect(outcomes.filter(outcome => outcome === 'agrees').length).toBeGreaterThan(configs.length * 0.6)
  })
})
