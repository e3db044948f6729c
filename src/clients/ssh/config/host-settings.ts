// Returns the settings that an SSH configuration has for a host, as `ssh -G -F FILE HOST` does.
import { errorMessage } from '../../../base/errors.ts'
import type { SshFileCache } from '../ssh-files.ts'
import { ApplicableLines, type SshConfigNote, type SshDestination } from './applicable-lines.ts'
import { type SshConfigLine, SshConfigLineError } from './config-file.ts'
import { parseJumpHost, parsePort } from './jump-host.ts'
import { offValue, unsupportedKeywords } from './keywords.ts'
import { buildProxyCommand, type ProxyCommand } from './proxy-command.ts'
import { expandPathTokens, getTokenValue, type SshTokenValues } from './tokens.ts'

/** Tokens are expanded, but a leading `~/` is not. What is undefined is not configured. */
export interface SshHostSettings extends SshTokenValues {
  readonly hasExplicitUser: boolean
  readonly addressFamily: 4 | 6 | undefined
  /** Empty for `none`. */
  readonly identityFiles: readonly string[] | undefined
  readonly identitiesOnly: boolean
  readonly identityAgent: string | undefined
  readonly certificateFiles: readonly string[]
  /** The jump hosts, nearest first. Empty for `none`, also for `ProxyCommand none`. */
  readonly proxyJump: { readonly jumpHosts: readonly string[]; readonly location: string } | undefined
  readonly proxyCommand: ProxyCommand | undefined
  readonly userKnownHostsFiles: readonly string[] | undefined
  readonly globalKnownHostsFiles: readonly string[] | undefined
  readonly revokedKeysFile: string | undefined
  readonly notes: readonly SshConfigNote[]
}

/** Keywords without which dcosctl would reach another machine or trust another key, and what to do instead. */
const refusedKeywords: Readonly<Record<string, string>> = {
  canonicalizehostname: 'set `CanonicalizeHostname no` for your nodes, and use their full names',
  knownhostscommand: 'put the keys into a known_hosts file, and set `KnownHostsCommand none` for your nodes',
  proxyusefdpass: 'let the command use stdin and stdout (nc without -F), and set `ProxyUseFdpass no`',
}

/** @throws SshConfigLineError, or the error of a file that can't be read */
export async function resolveSshHostSettings(
  configPath: string,
  destination: SshDestination,
  fileCache: SshFileCache,
): Promise<SshHostSettings> {
  const lines = await ApplicableLines.find(configPath, destination, fileCache)
  const { first: firstLines } = lines
  const proxyCommandLine = isNone(firstLines.get('proxycommand')?.args) ? undefined : firstLines.get('proxycommand')
  for (const effectiveLine of firstLines.values()) checkLine(effectiveLine, lines, proxyCommandLine !== undefined)
  const portLine = firstLines.get('port')
  const loginTokenValues = {
    hostAlias: destination.host,
    host: lines.hostName,
    port: destination.port ?? (portLine ? parseAt(portLine, () => parsePort(portLine.args[0] ?? '')) : 22),
    user: lines.user,
    hostKeyAlias: lines.valueOf('hostkeyalias')?.toLowerCase(),
  }
  const jumpLine = firstLines.get('proxyjump') ?? (proxyCommandLine ? undefined : firstLines.get('proxycommand'))
  const proxyJump = jumpLine && { jumpHosts: readJumpHosts(jumpLine, loginTokenValues), location: jumpLine.location }
  const lastJumpHostText = proxyJump?.jumpHosts.at(-1)
  const allTokens = { ...loginTokenValues, jumpHost: lastJumpHostText && parseJumpHost(lastJumpHostText).host }
  const expandPaths = (line: SshConfigLine) =>
    line.args.map(path => expandPathTokens(path, allTokens, token => lines.note(line, `dcosctl can't expand ${token}`)))
  const identityAgentLine = firstLines.get('identityagent')
  const userKnownHostsLine = firstLines.get('userknownhostsfile')
  const revokedKeysLine = firstLines.get('revokedhostkeys')
  const identityPaths = [...lines.identityFiles].flatMap(expandPaths)
  return {
    ...allTokens,
    hasExplicitUser: destination.user !== undefined || firstLines.has('user'),
    addressFamily: ({ inet: 4, inet6: 6 } as const)[lines.valueOf('addressfamily')?.toLowerCase() ?? ''],
    identityFiles: identityPaths.length > 0 ? [...new Set(identityPaths.filter(file => !isNone([file])))] : undefined,
    identitiesOnly: /^(yes|true)$/i.test(lines.valueOf('identitiesonly') ?? ''),
    identityAgent: identityAgentLine && expandPaths(identityAgentLine)[0],
    certificateFiles: [...new Set([...lines.certificateFiles].flatMap(expandPaths))],
    proxyJump,
    proxyCommand: proxyCommandLine && buildProxyCommand(proxyCommandLine, allTokens, lines.untrustedFile),
    userKnownHostsFiles: userKnownHostsLine && expandPaths(userKnownHostsLine),
    globalKnownHostsFiles: firstLines.get('globalknownhostsfile')?.args,
    revokedKeysFile: revokedKeysLine && !isNone(revokedKeysLine.args) ? expandPaths(revokedKeysLine)[0] : undefined,
    notes: lines.notes,
  }
}

const isNone = (args: readonly string[] | undefined): boolean => args?.join().toLowerCase() === 'none'

/** Refuses or notes a line that dcosctl does not follow as ssh does. */
function checkLine(line: SshConfigLine, lines: ApplicableLines, usesProxyCommand: boolean): void {
  const { keyword, name, args } = line
  const [firstArg = ''] = args
  const refusalSuggestion = keyword === 'proxyusefdpass' && !usesProxyCommand ? undefined : refusedKeywords[keyword]
  if (refusalSuggestion && !offValue.test(firstArg))
    throw new SshConfigLineError(line, `dcosctl does not support ${name}`, refusalSuggestion)
  const unsupportedKeywordRule = unsupportedKeywords.get(keyword)
  if (unsupportedKeywordRule && !unsupportedKeywordRule.agreesWith?.test(firstArg))
    lines.note(line, `dcosctl does not follow ${name}`, unsupportedKeywordRule.affectedPhase)
  // Whether ssh expands them depends on its version, and some gateways need `%` in the user name.
  if (keyword === 'user' && /%|\$\{/.test(firstArg)) lines.note(line, 'dcosctl expands no tokens in User', 'login')
}

function readJumpHosts(line: SshConfigLine, tokenValues: SshTokenValues): readonly string[] {
  if (isNone(line.args)) return []
  const expand = (jump: string) => jump.replaceAll(/%([%hnpr])/g, (_, token) => getTokenValue(token, tokenValues) ?? '')
  const jumpSpecs = line.args.join('').replace(/#.*/, '').split(',')
  const hostSpecs = jumpSpecs.filter(jump => jump !== '').map(jump => (jump.startsWith('ssh://') ? jump : expand(jump)))
  parseAt(line, () => hostSpecs.map(parseJumpHost))
  return hostSpecs
}

function parseAt<T>(line: SshConfigLine, parseLineValue: () => T): T {
  try {
    return parseLineValue()
  } catch (error) {
    throw new SshConfigLineError(line, errorMessage(error), 'correct that line')
  }
}
