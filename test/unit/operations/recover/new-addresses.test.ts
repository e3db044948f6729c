// What a recovery at new addresses checks and writes. Its scripts run on this machine, in a scratch folder.

import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { loadClusterFile } from '../../../../src/cluster/config/load.ts'
import { changeMasterAddresses } from '../../../../src/cluster/config/master-addresses.ts'
import { createClusterContext } from '../../../../src/cluster/context/open.ts'
import { parseInstalledDcos } from '../../../../src/cluster/dcos/installed-dcos.ts'
import { configYamlFile, dcosVersionFile, expandedConfigFile } from '../../../../src/cluster/dcos/master-files.ts'
import { hashPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import { hasCertificateFor, requireNewCertificates } from '../../../../src/operations/recover/certificates.ts'
import { oldMastersSilentCheck } from '../../../../src/operations/recover/gates.ts'
import { pinInstallScript } from '../../../../src/operations/recover/install-script.ts'
import { writeMasterListHandler } from '../../../../src/operations/recover/master-list.ts'
import { assessAddressChange } from '../../../../src/operations/recover/new-addresses.ts'
import { findAddressesOnAgents, findFormerAddresses } from '../../../../src/operations/recover/old-masters.ts'
import { makeCertificate, openssl } from '../../../utils/certificates.ts'
import { gateContextOf, stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { manifestOf } from '../../health/seen-cluster.ts'

vi.mock('../../../../src/cluster/context/open.ts')

const old = ['127.0.7.1', '127.0.7.2', '127.0.7.3']
const current = ['127.0.0.11', '127.0.0.12', '127.0.0.13']

const refusal = (asked: Promise<unknown>) =>
  asked.then(
    () => 'no refusal',
    error => `${error.code} ${error.message} ${error.next}`,
  )

/** Nodes whose scripts run here. `localize` turns an argument into a place in the scratch folder. */
function contextWithShell(localize: (argument: string, node: string) => string) {
  const { ctx } = fakeContext()
  ctx.hosts.host = async node =>
    ({
      async run(script: string, { args = [], stdin }: { args?: string[]; stdin?: Buffer }) {
        const argv = ['-c', script, 'sh', ...args.map(each => localize(each, node))]
        const { status, stdout, stderr } = spawnSync('sh', argv, { encoding: 'utf8', input: stdin })
        return { exit: status, stdout, stderr }
      },
    }) as never
  return ctx
}

describe('the cluster file', () => {
  const text = `# Ours.\r
cluster: { name: prod, id: aa11bb22-0000-4000-8000-00000000cafe }\r
masters:\r
  - { name: m1, address: "10.0.0.1" }   # was 10.0.0.1 in 2019\r
  - name: m2\r
    address: 10.0.0.2\r
  - { name: m3, address: 10.0.0.3 }\r
ssh: {}\r
`
  async function change(values: string[], bytes: string | Buffer = text) {
    const folder = scratch()
    const [real, link] = [join(folder, 'real.yaml'), join(folder, 'link.yaml')]
    writeFileSync(real, bytes, { mode: 0o640 })
    symlinkSync(real, link)
    const edited = await changeMasterAddresses(await loadClusterFile([{ path: link, isFound: false }]), values)
    return { real, edited }
  }

  test('gets the addresses when it is saved, and keeps every other byte, its mode and its link', async () => {
    const { real, edited } = await change(['m2=10.0.5.22, m1=10.0.5.21', 'm3=10.0.0.3'])
    expect(readFileSync(real, 'utf8')).toBe(text)

    await edited?.save()

    expect(readFileSync(real, 'utf8')).toBe(text.replace('"10.0.0.1"', '"10.0.5.21"').replace('10.0.0.2', '10.0.5.22'))
    expect(statSync(real).mode & 0o777).toBe(0o640)
    expect(edited?.file.masters.map(({ address }) => address)).toEqual(['10.0.5.21', '10.0.5.22', '10.0.0.3'])
  })

  test('is not overwritten if somebody has edited it during the prompt', async () => {
    const { real, edited } = await change(['m1=10.0.5.21'])
    writeFileSync(real, `${text}# Edited.`)

    expect(await refusal(Promise.resolve(edited?.save()))).toMatch(/^REFUSED.*has just changed/)
  })

  test.each([
    ['m4=10.0.5.1', /^USAGE.*The masters are m1, m2 and m3/],
    ['m1=host.example', /^USAGE.*an IPv4 address/],
    ['m1=10.0.5.1,m1=10.0.5.2', /^USAGE.*names m1 twice/],
    ['m1=10.0.0.2', /^USAGE.*the cluster file is wrong/],
  ])('%s is refused', async (value, why) => {
    expect(await refusal(change([value]))).toMatch(why)
  })

  test('that has an old address in another place is left to the operator', async () => {
    const withJump = (host: string) => change(['m1=10.0.5.1'], text.replace('ssh: {}', `ssh: { jump: core@${host} }`))

    expect(await refusal(withJump('10.0.0.1'))).toContain('it has 10.0.0.1 in another place too')
    expect(await refusal(withJump('10.0.0.10'))).toBe('no refusal')
  })

  test('in UTF-16 is left to the operator', async () => {
    expect(await refusal(change(['m1=10.0.5.1'], Buffer.from(`\uFEFF${text}`, 'utf16le')))).toContain('not plain UTF-8')
  })
})

describe('the old masters', () => {
  function context({ open = '', logsIn = '' }) {
    const { ctx } = fakeContext()
    const stdout = `/dev/tcp/${old[0]}/2181: no answer\n/dev/tcp/${open}: open\n`
    ctx.hosts.host = async () => ({ run: async () => ({ exit: 0, stdout, stderr: '' }) }) as never
    const host = (name: string) => (name === logsIn ? Promise.resolve({}) : Promise.reject(new Error('no route')))
    vi.mocked(createClusterContext).mockReturnValue({ hosts: { host }, async [Symbol.asyncDispose]() {} } as never)
    return ctx
  }
  const find = (answers = {}, masterList = old, replaced: string[] = []) =>
    findFormerAddresses(context(answers), manifestOf(), { masterList } as never, {
      identity: undefined,
      lists: [],
      replaced,
    })

  test('are those in the backup that the cluster file lacks', async () => {
    expect(await find({}, ['127.0.7.1', '127.0.0.13', '127.0.0.11'])).toEqual(['127.0.7.1'])
    expect(await find({}, current)).toEqual([])
    expect(await find({}, current, ['127.0.8.1'])).toEqual(['127.0.8.1'])
  })

  test.each([{ open: '127.0.7.2/5050' }, { logsIn: '127.0.7.2' }])('are refused if one answers: %o', async answers => {
    const check = { type: 'old-masters-silent', addresses: old } as const

    expect(await refusal(find(answers))).toMatch(/^REFUSED A master still answers at 127.0.7.2\./)
    expect(
      await oldMastersSilentCheck(check, context(answers), gateContextOf({ signal: AbortSignal.timeout(9000) })),
    ).toMatchObject({
      passed: false,
    })
  })

  /** @param lists the text of master_list on each agent; undefined if it has none */
  function findOnAgents(lists: readonly (string | undefined)[], answers = {}) {
    const [ctx, folder] = [context(answers), scratch()]
    const [masters, agents] = [ctx.hosts.host, contextWithShell((_, node) => join(folder, node)).hosts.host]
    ctx.hosts.host = node => (node.startsWith('a') ? agents(node) : masters(node))
    for (const [at, list] of lists.entries()) if (list !== undefined) writeFileSync(join(folder, `a${at}`), list)
    return findAddressesOnAgents(
      ctx,
      lists.map((_, at) => `a${at}`),
      ['127.0.7.3'],
    )
  }

  test('are also those that only an agent lists', async () => {
    const lists = [current.toReversed(), old, old].map(list => JSON.stringify(list))

    expect(await findOnAgents(lists)).toEqual(['127.0.7.1', '127.0.7.2'])
    expect(await refusal(findOnAgents(lists, { open: '127.0.7.2/5050' }))).toContain('still answers at 127.0.7.2.')
  })

  test("are not taken from an agent's file that is no list of this cluster's masters", async () => {
    const tooMany = JSON.stringify([...old, '127.0.7.4'])

    expect(await findOnAgents([undefined, '', '["127.0.7.1", "$(id)"]', tooMany])).toEqual([])
  })

  test('must be as many as the new ones', async () => {
    expect(await refusal(find({}, ['127.0.7.1']))).toContain('The backup is of 1 master, and the cluster file has 3')
  })
})

describe('certificates', () => {
  function issue(folder: string, name: string, address: string): Buffer {
    const { cert } = makeCertificate(folder, name, makeCertificate(folder, `${name}-ca`), `DNS:localhost,IP:${address}`)
    return readFileSync(cert)
  }

  test('name an address in PEM, and in the clear part of a key store', () => {
    const folder = scratch()
    const pem = issue(folder, 'a', '127.0.7.1')
    openssl('x509', '-in', join(folder, 'a.crt'), '-outform', 'der', '-out', join(folder, 'a.der'))
    const store = Buffer.concat([Buffer.from('feedfeed', 'hex'), readFileSync(join(folder, 'a.der'))])

    for (const file of [pem, store])
      expect(old.map(address => hasCertificateFor(file, address))).toEqual([true, false, false])
  })

  test('for an old address are refused, until the machine has its own', async () => {
    const folder = scratch()
    const ctx = contextWithShell((path, node) => join(folder, node + path.replaceAll('/', '-')))
    const saved = (node: string, address: string) => ({
      node,
      files: [{ path: 'tls/cert.pem', bytes: issue(folder, node, address) }],
    })
    const backedUp = [saved('m1', '127.0.7.1'), saved('m2', '127.0.0.1'), saved('m3', '127.0.0.13')] as never
    const ask = () => requireNewCertificates(ctx, backedUp, old)

    expect(await refusal(ask())).toMatch(/^REFUSED[^:]*m1 needs new ones for 127.0.0.11: \/tls\/cert.pem\.[^/]*$/)
    writeFileSync(join(folder, 'm1-tls-cert.pem'), issue(folder, 'other', '127.0.0.12'))
    expect(await refusal(ask())).toContain('m1 needs new ones')
    writeFileSync(join(folder, 'm1-tls-cert.pem'), issue(folder, 'new', '127.0.0.11'))
    expect(await ask()).toEqual(['m1'])
    expect(await refusal(requireNewCertificates(ctx, [saved('m2', '127.0.0.11')] as never, old))).toContain('m2 needs')
    const swapped = [saved('m2', '127.0.0.13'), saved('m3', '127.0.0.12')] as never
    expect(await refusal(requireNewCertificates(ctx, swapped, []))).toMatch(/m2 needs.*\nm3 needs/)
    expect(await requireNewCertificates(ctx, [saved('m2', '127.0.0.12')] as never, [])).toEqual([])
  })
})

test('an agent that was unreachable at the backup is named, unless it has answered', () => {
  const agents = [{ node: 'a1', installation: {}, mesos: { id: 'S1', tasks: [] } }] as never
  const losses = (...ids: string[]) =>
    assessAddressChange({ oldAddresses: old, current, hasStaticList: true }, agents, ids).risks.filter(
      ({ name }) => name === 'task-loss',
    )

  expect(losses('S1')).toEqual([])
  expect(losses('S1', 'S2')).toMatchObject([{ description: expect.stringContaining('no address for S2,') }])
})

describe('the installer', () => {
  const filesOf = ({ ip_detect_contents = 'echo 1', ...changes }: Record<string, string>) => {
    const settings = { master_discovery: 'static', master_list: JSON.stringify(old), secret: 'a', ...changes }
    return new Map([
      [dcosVersionFile, '{"version": "2.1.1", "dcos-image-commit": "c0ffee"}'],
      [configYamlFile, stringify(settings)],
      [
        expandedConfigFile,
        JSON.stringify({ ...settings, ip_detect_contents, bootstrap_url: 'http://bootstrap.example' }),
      ],
    ])
  }
  const ids = ['dcos-config--setup_2', 'mesos--1']

  function pin(changes: Record<string, string>) {
    const folder = scratch()
    for (const each of ['etc', 'packages/dcos-config']) mkdirSync(join(folder, each), { recursive: true })
    for (const [path, text] of filesOf(changes)) writeFileSync(join(folder, path.replace('opt/mesosphere/', '')), text)
    execFileSync('tar', ['-cJf', `packages/dcos-config/${ids[0]}.tar.xz`, './etc'], { cwd: folder })
    const script = `#   dcos image commit: c0ffee\n# --disable-preflight\ncat <<'END' >"/etc/mesosphere/setup-flags/cluster-packages.json"\n${JSON.stringify(ids)}\n`
    writeFileSync(join(folder, 'dcos_install.sh'), script)
    const ctx = contextWithShell(argument => argument.replace('http://bootstrap.example', `file://${folder}`))
    return pinInstallScript(ctx, manifestOf(), parseInstalledDcos(filesOf({})) as never, undefined, current)
  }
  const master_list = JSON.stringify(current.toReversed())

  test('may differ in the list of masters, in any order', async () => {
    expect(await pin({ master_list })).toMatchObject({ packages: hashPackageIds(ids) })
  })

  test.each([
    [{}, 'master_list'],
    [{ master_list, secret: 'b' }, 'secret'],
    [{ master_list, ip_detect_contents: 'echo 2' }, 'ip_detect_contents'],
  ])('must differ in that, and nothing else: %o', async (changes, wrong) => {
    expect(await refusal(pin(changes))).toContain(`It has a wrong ${wrong}.`)
  })
})

test("an agent's list is written into its package, and the old one is kept", async () => {
  const folder = scratch()
  chmodSync(folder, 0o755)
  writeFileSync(join(folder, 'in-package'), 'old')
  symlinkSync(join(folder, 'in-package'), join(folder, 'link'))
  const ctx = contextWithShell(argument => (argument.startsWith('/opt/') ? join(folder, 'link') : argument))

  for (const _ of [1, 2])
    await writeMasterListHandler.perform({ type: 'write-master-list', node: 'a1', address: '' }, ctx, stepContextOf())

  expect(JSON.parse(readFileSync(join(folder, 'in-package'), 'utf8'))).toEqual(current)
  expect(readFileSync(join(folder, 'in-package.~1~'), 'utf8')).toBe('old')
})
