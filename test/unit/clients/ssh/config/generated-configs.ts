// Generates SSH configurations: patterns, Match, Include, quoting, tokens, precedence, and a few mistakes.
import { userInfo } from 'node:os'
import fc from '../../../../utils/fast-check.ts'

export interface GeneratedConfig {
  /** By their path below ~/.ssh. `config` is the main file. `HOME_DIR` stands for the home folder. */
  readonly files: Readonly<Record<string, string>>
  readonly destination: {
    readonly host: string
    readonly user?: string | undefined
    readonly port?: number | undefined
  }
}

const oneOf = (choices: string) => fc.constantFrom(...choices.split(' | '))
const weighted = <T>(...choices: readonly (readonly [number, fc.Arbitrary<T>])[]) =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })))
const list = (item: fc.Arbitrary<string>, separator: string, maxLength = 3) =>
  fc.array(item, { minLength: 1, maxLength }).map(items => items.join(separator))

const hostPattern = weighted(
  [5, oneOf('* | m* | m? | m1 | *1 | ?? | *.* | 10.0.0.* | *.corp.example')],
  [4, oneOf('m1? | M1 | M* | m*1* | m1,m2 | m[12] | 10.0.0.? | m*.CORP.example | bastion | gate* | **1 | 192.0.2.*')],
  [2, oneOf('!m1 | !m? | !bastion | !*.example | !10.*')],
)
const userPattern = oneOf(`core | c* | ops | !core | * | Core | ${userInfo().username}`)

/** Arguments are quoted in each of the ways that ssh knows. */
const quoted = (value: fc.Arbitrary<string>) =>
  fc.tuple(value, fc.nat(7)).map(([text, style]) => {
    const escaped = text.replaceAll(/[ '"]/g, '\\$&')
    const inner = text.replaceAll(/['"]/g, '\\$&')
    return [`"${inner}"`, `'${inner}'`, `${escaped}""`][style] ?? escaped
  })

const path = quoted(
  oneOf(
    `~/.ssh/a | ~/.ssh/b | /keys/my key | %d/%r@%h:%p | /keys/%n-%k | /keys/%u.%i.%L.%l | /keys/100%% | \${KEYS}/c | ` +
      `/keys/it's | /keys/a#b | /keys/a=b | /keys/back\\slash | ~${userInfo().username}/d`,
  ),
)
const jumpHost = oneOf(
  'bastion | ops@bastion | bastion:2200 | me@corp.example@gateway:22 | [2001:db8::1]:2022 | %r@gateway | gate-%n | ' +
    'ssh://ops@gateway:2201 | ssh://me%40corp@bastion | 192.0.2.9',
)
const flag = oneOf('yes | no | true | false | Yes | NO')

const line = (keyword: string, value: fc.Arbitrary<string>, mayHaveComment = true) =>
  fc
    .tuple(
      oneOf(' |   | \t'),
      fc.constantFrom(keyword, keyword, keyword.toLowerCase(), keyword.toUpperCase()),
      fc.constantFrom(' ', ' ', ' ', '\t', '=', ' = ', '  '),
      value,
      fc.constantFrom('', '', '', '', ' ', '\r', mayHaveComment ? " # don't" : ''),
    )
    .map(parts => parts.join(''))
const fixedLine = (choices: string) => oneOf(choices).map(text => `  ${text}`)

const setting = weighted(
  [8, line('HostName', quoted(oneOf('%h.corp.example | M2.Corp.Example | 10.0.0.7 | 10.7 | 2001:DB8:0::7 | m1')))],
  [8, line('User', quoted(oneOf('core | ops | Core | me@corp.example')))],
  [8, line('Port', quoted(oneOf('22 | 2200 | 022 | 65535')))],
  [8, line('IdentityFile', path)],
  [3, line('IdentitiesOnly', quoted(flag))],
  [3, line('IdentityAgent', fc.oneof(path, oneOf('none | SSH_AUTH_SOCK | $KEYS')))],
  [3, line('UserKnownHostsFile', fc.oneof(list(path, ' '), oneOf('none | /dev/null')))],
  [1, line('GlobalKnownHostsFile', list(quoted(oneOf('/etc/hosts a | ~/%h')), ' '))],
  [2, line('HostKeyAlias', oneOf('compute.1 | Alias'))],
  [1, line('AddressFamily', oneOf('inet | inet6 | any'))],
  [1, line('ProxyJump', oneOf('none | None'), false)],
  [5, line('ProxyCommand', oneOf(`nc %h %p | sh -c "ssm '%n' %r %k 5%%"  # x | none | tunnel \${KEYS}=%h`), false)],
  [3, fixedLine('# User nobody |  | ForwardAgent yes | SendEnv LC_* | CanonicalizeHostname false | ProxyUseFdpass no')],
  [
    3,
    fixedLine(
      'CertificateFile /keys/a-cert.pub | CertificateFile /keys/b-cert.pub | BindAddress 192.0.2.1 | BindInterface eth9 | RevokedHostKeys /keys/revoked | ' +
        'PubkeyAuthentication no | StrictHostKeyChecking no | PKCS11Provider /lib/card.so | Ciphers aes256-ctr | ' +
        'HostKeyAlgorithms ssh-ed25519 | VerifyHostKeyDNS yes | PreferredAuthentications password | ' +
        'HostbasedAuthentication yes | NoHostAuthenticationForLocalhost yes | ControlPath /tmp/control',
    ),
  ],
)
const refused = fixedLine('CanonicalizeHostname yes | KnownHostsCommand /bin/true | ProxyUseFdpass yes')
const mistake = fixedLine(
  'ProxyJmp bastion | User "core | User | User a b | Port 0 | Port x | IdentitiesOnly maybe | ProxyJump a:b:c | ' +
    'IdentityFile /my keys/a | Host',
)

const criterion = fc
  .tuple(
    oneOf(' |  |  | !').map(text => text.trim()),
    weighted(
      [8, fc.tuple(oneOf('host | Host | originalhost'), list(hostPattern, ','))],
      [4, fc.tuple(oneOf('user | localuser'), list(userPattern, ',', 2))],
      [1, fc.tuple(fc.constant('exec'), oneOf('true | false | test %h = m1'))],
    ),
    fc.nat(4),
  )
  .map(([negation, [name, value], style]) =>
    style === 0 || value.includes(' ')
      ? `${negation}${name} "${value}"`
      : `${negation}${name}${style === 1 ? '=' : ' '}${value}`,
  )
const header = weighted(
  [6, line('Host', list(quoted(hostPattern), ' '))],
  [4, line('Match', list(criterion, ' ', 2))],
  [1, line('Match', oneOf('all | final all | final host *.corp.example | canonical all | !canonical host m*'))],
)

/** Mostly for the nodes alone, as people write it. Under any other Host line it is often a loop. */
const jumpBlock = fc
  .tuple(
    weighted([6, oneOf('Host m* M* 10.* | Match originalhost m*,10.* | Host gate*')], [1, header]),
    line('ProxyJump', list(jumpHost, ',', 2)),
  )
  .map(lines => lines.join('\n'))

function file(includes: string | undefined, maxBlocks: number): fc.Arbitrary<string> {
  const include = includes === undefined ? setting : line('Include', list(quoted(oneOf(includes)), ' ', 2))
  const body = list(weighted([80, setting], [12, include], [1, refused]), '\n', 4)
  const block = weighted([5, fc.tuple(header, body).map(parts => parts.join('\n'))], [1, jumpBlock])
  return fc
    .tuple(weighted([3, fc.constant('')], [1, body]), list(block, '\n', maxBlocks), oneOf('\n | '))
    .map(([top, blocks, end]) => `${top}\n${blocks}${end}`)
}

const mainFile = file(
  'conf.d/* | ~/.ssh/conf.d/?.conf | HOME_DIR/.ssh/my extra | */[ab].conf | conf.d/[!a]* | conf.d/{a,b}.conf | missing',
  6,
)

const generatedConfig: fc.Arbitrary<GeneratedConfig> = fc.record({
  files: fc.record({
    config: fc
      .tuple(mainFile, weighted([19, fc.constant('')], [1, mistake.map(text => `\nMatch all\n${text}\n`)]))
      .map(([text, end]) => `${end}${end ? 'Match all\n' : ''}${text}`),
    'conf.d/a.conf': file('my extra', 2),
    'conf.d/B.conf': file(undefined, 2),
    'conf.d/.hidden': fc.constant('User hidden'),
    'conf.d/folder/c.conf': fc.constant('User nested'),
    'my extra': file(undefined, 2),
  }),
  destination: fc.record({
    host: oneOf('m1 | m1 | m2 | m12 | M1 | m1.corp.example | 10.0.0.7'),
    user: fc.constantFrom(undefined, undefined, 'core'),
    port: fc.constantFrom(undefined, undefined, undefined, 2222),
  }),
})

export const generateConfigs = (count: number): Promise<readonly GeneratedConfig[]> =>
  fc.sample(fc.noBias(generatedConfig), { numRuns: count })
