// @module-tag heavy
// Preparing a bundle and serving it: the plans, and the scripts in a real shell.

import { describe, expect, test } from 'vitest'
import { hashUpgradeScriptPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import { listPreparedBundles } from '../../../../src/operations/upgrade/bundle/bootstrap-host.ts'
import { planUpgradeFinish } from '../../../../src/operations/upgrade/bundle/plan-finish.ts'
import {
  planUpgradePrepare as planUpgradePrepareAlone,
  type UpgradePrepareFlags,
} from '../../../../src/operations/upgrade/bundle/plan-prepare.ts'
import { protectServedFilesHandler, serveBundleHandler } from '../../../../src/operations/upgrade/bundle/steps.ts'
import { planUpgrade, planUpgradeRehearsal } from '../../../../src/operations/upgrade/plan.ts'
import type { Action, ActionOf } from '../../../../src/plan/actions.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../../src/runs/actions.ts'
import { replanAndCompare } from '../../../../src/runs/saved-plan.ts'
import { asCommand } from '../../../utils/as-command.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { entryFiles, type FakeBootstrap, fakeBootstrap } from './fake-bootstrap.ts'

const planUpgradePrepare = asCommand(planUpgradePrepareAlone)

const needs = unless(notInstalled(['bash', 'xz', 'flock', 'timeout', 'sha256sum']))
const context = stepContextOf({ run: 'run-1', part: 'bundle/generate', token: 7 })
const old = entryFiles.map(() => 'old')

const planned = ({ ctx, installer }: FakeBootstrap, flags: Partial<UpgradePrepareFlags> = {}) =>
  planUpgradePrepare(ctx, { to: '2.2.1', installer, ...flags }, 'ops')

const actionsOf = ({ stages }: DcosPlan) =>
  stages.flatMap(({ parts }) => parts).flatMap(part => (part.kind === 'step' ? [part.action] : []))

const perform = <D extends Action['type']>({ ctx }: FakeBootstrap, action: ActionOf<D>, run = context.run) =>
  actionHandlers[action.type].perform(action, ctx, { ...context, run })

/** Returns the evidence of the last step. */
async function carryOut(host: FakeBootstrap, plan: DcosPlan, run = context.run): Promise<string> {
  let evidence = ''
  for (const action of actionsOf(parsePlan(plan))) evidence = String(await perform(host, action, run))
  return evidence
}

async function prepared() {
  const host = await fakeBootstrap()
  const scriptUrl = await carryOut(host, await planned(host))
  const script = host.read(`genconf/serve${new URL(scriptUrl).pathname}`)
  return {
    host,
    scriptUrl,
    script,
    exchange: { type: 'serve-bundle', genconf: host.genconf, bundle: 'run-1' } as const,
  }
}

describe('the plan', needs, () => {
  test.each<[string, (host: FakeBootstrap) => unknown]>([
    ['there is no file', host => host.sh('rm installer.sh')],
    ['is not an installer of DC/OS', host => host.write('installer.sh', '<html>404</html>')],
    ['installs enterprise DC/OS, but orchard runs open', host => host.write('installer.sh', '# variant: ee\n#EOF#\n')],
    ['users other than root and you can write to', host => host.sh('mkdir -m 777 genconf/state')],
    ['users other than root and you can write to', host => host.sh('mkdir -m 777 all; ln -s ../../all genconf/serve')],
    ['users other than root and you can write to', host => host.sh('mv genconf/serve .; ln -s ../serve genconf')],
    ['is a hard link', host => host.sh('touch own; chmod 666 own; ln own genconf/serve')],
    ['users other than root and you can write to', host => host.sh('chmod o+w installer.sh')],
    ['users other than root and you can write to', host => host.sh('mkdir -m 777 all; ln -s ../all genconf/ca')],
    ['Docker does not answer', host => host.program('docker', 'exit 1')],
    ['has 0 MiB free', host => host.program('df', 'echo; echo disk 9 9 0')],
    ['must be an http or https URL', host => host.configure({ bootstrap_url: 'file:///opt/dcos_install_tmp' })],
    ['config.yaml changes master_list', host => host.configure({ master_list: ['127.0.0.11'] })],
    ["don't run one version", host => Object.assign(host.node('a1'), { version: '2.0.6' })],
    ['a1: no ipset', host => Object.assign(host.node('a1'), { hostSays: ['ipset='] })],
    ['a1: IPv6 is off', host => Object.assign(host.node('a1'), { hostSays: ['ipv6=unused'] })],
    ['m2: less than 5 GB', host => Object.assign(host.node('m2'), { hostSays: ['disk /opt/mesosphere=9000 900 /'] })],
    ["a1: can't be checked", host => Object.assign(host.node('a1'), { reachable: false })],
  ])('is refused: %s', async (words, spoil) => {
    const host = await fakeBootstrap()
    spoil(host)

    await expect(planned(host)).rejects.toMatchObject({ code: 'REFUSED', message: expect.stringContaining(words) })
  })

  test('is refused for a broken release', async () => {
    await expect(planned(await fakeBootstrap(), { to: '2.2.0' })).rejects.toThrow('must not be installed')
  })

  async function withOldRelease(variant: string | undefined): Promise<FakeBootstrap> {
    const host = await fakeBootstrap()
    host.write('m1/dcos-version.json', '{"version": "2.1.1"}')
    if (variant !== undefined)
      host.write('m1/expanded.config.json', JSON.stringify({ bootstrap_variant: variant, provider: 'onprem' }, null, 2))
    return host
  }

  test('takes the edition of an old release from the variant that has installed it', async () => {
    expect((await planned(await withOldRelease(''))).accepted).toEqual([])
    await expect(planned(await withOldRelease('ee'))).rejects.toThrow('open DC/OS, but orchard runs enterprise')
  })

  test.each([undefined, 'own'])('needs an acceptance if that variant is %s', async variant => {
    const host = await withOldRelease(variant)

    await expect(planned(host)).rejects.toThrow('m1 does not say which edition it runs')
    expect((await planned(host, { accept: ['unknown-edition'], reason: 'r' })).accepted).toMatchObject([
      { what: 'unknown-edition' },
    ])
  })

  test.each(['# variant: own\n#EOF#\n', '#EOF#\n'])('notes that the installer %j is a custom build', async text => {
    const host = await fakeBootstrap()
    host.write('installer.sh', text)

    expect(noteTexts(await planned(host))).toContainEqual(expect.stringContaining('is a custom build'))
  })

  const zones = 'echo echo a >genconf/fault-domain-detect'
  test.each<[string, Record<string, unknown>, readonly string[]]>([
    [':', {}, []],
    ["printf 'echo eth0\\r\\n' >genconf/ip-detect", {}, []],
    [
      'echo echo eth1 >genconf/ip-detect',
      {},
      ['genconf/ip-detect differs from /opt/mesosphere/bin/detect_ip on m1. It decides the address of every node.'],
    ],
    ['rm genconf/ip-detect', {}, ['genconf/ip-detect is missing']],
    ['echo echo eth1 >genconf/ip-detect', { ip_detect_contents: 'echo eth0' }, []],
    ['echo x >genconf/own', { ip_detect_filename: '/genconf/own' }, ['genconf/own differs']],
    [':', { ip_detect_filename: 'genconf/../etc/own' }, ['detect_ip was not compared']],
    ['echo x >genconf/ip-detect-public', {}, []],
    ['echo x >genconf/ip-detect-public', { ip_detect_public_filename: 'genconf/ip-detect-public' }, ['public address']],
    ['echo x >genconf/six', { ip6_detect_filename: 'genconf/six' }, ['IPv6 address']],
    [zones, {}, []],
    [zones, { fault_domain_enabled: 'true' }, ['region and zone']],
    [`${zones}; echo echo a >m1/detect_fault_domain`, {}, []],
    [`${zones}; echo echo b >m1/detect_fault_domain`, {}, ['region and zone']],
  ])('after `%s`, with %j, says of the scripts in genconf: %j', async (change, settings, said) => {
    const host = await fakeBootstrap()
    host.configure(settings)
    host.sh(change)

    const notes = noteTexts(await planned(host))
      .slice(1)
      .filter(note => !note.startsWith('config.yaml changes'))

    expect(notes).toEqual(said.map(words => expect.stringContaining(words)))
  })

  test('names changed settings without their values, accepted risks, and hosts that were never tested', async () => {
    const host = await fakeBootstrap()
    host.configure({ exhibitor_admin_password: 'sesame', mesos_agent_work_dir: '/data' })
    host.node('m2').hostSays = ['kernel=3.10.0-1160.el7.x86_64']
    host.node('m3').hostSays = ['kernel=3.10.0-1062.el7.x86_64']
    host.node('a1').hostSays = ['os=coreos', 'docker=1.13.1']

    const plan = await planned(host, { accept: ['changed-mesos_agent_work_dir'], reason: 'moved' })

    expect(plan.accepted).toEqual([
      {
        what: 'changed-mesos_agent_work_dir',
        by: 'ops',
        reason: 'moved',
        losses: [{ what: '--accept changed-mesos_agent_work_dir', items: ['mesos_agent_work_dir'] }],
      },
    ])
    expect(noteTexts(plan).slice(1)).toEqual([
      'config.yaml changes these settings: exhibitor_admin_password, mesos_agent_work_dir.',
      'config.yaml changes mesos_agent_work_dir: Mesos would start without its data.',
      expect.stringMatching(/^m3: kernel/),
      expect.stringMatching(/^a1: .* coreos/),
      expect.stringMatching(/^a1: .* not 1.13.1/),
    ])
    expect(JSON.stringify(plan)).not.toContain('sesame')
  })

  test("is refused for a config.yaml that can't be compared, until that is accepted", async () => {
    const host = await fakeBootstrap()
    host.write('genconf/config.yaml', 'cluster_name: orchard\nkey: !!binary c2VzYW1l\n')

    await expect(planned(host)).rejects.toMatchObject({
      code: 'REFUSED',
      message: expect.stringContaining("config.yaml can't be read: line 2: a value begins with a tag"),
      next: expect.arrayContaining([expect.stringContaining('--accept uncompared-config')]),
    })
    const plan = await planned(host, { accept: ['uncompared-config'], reason: 'compared by hand' })
    expect(plan.accepted).toMatchObject([{ what: 'uncompared-config' }])
    expect(noteTexts(plan)[1]).toContain('has not checked which settings change')
  })
})

describe('the folders that the installer leaves with mode 0777', needs, () => {
  const asRoot = unless(process.getuid?.() === 0 ? undefined : 'needs root')
  const protection = ({ genconf }: FakeBootstrap) => ({ type: 'protect-served-files', genconf }) as const
  const protect = (host: FakeBootstrap) => protectServedFilesHandler.perform(protection(host), host.ctx, context)
  const writable = (host: FakeBootstrap) => host.sh('find genconf/serve ! -type l -perm /022').stdout
  const runInstaller = (host: FakeBootstrap) => host.sh('bash installer.sh')
  /** Runs `script` once, at the last moment at which others can write to that folder. */
  const beforeClosing = (host: FakeBootstrap, folder: string, script: string) =>
    host.program('chmod', `case "$* " in *"/${folder} "*) ${script};; esac; exec /bin/chmod "$@"`)

  test('are closed by the run, with their files, and not by the plan', async () => {
    const host = await fakeBootstrap()
    runInstaller(host)
    const before = writable(host)
    expect(before).toMatch(/package_lists\n/)
    expect(before).toMatch(/dcos-config--setup_\w+.tar.xz/)
    expect(host.sh('tar -tvf genconf/serve/packages/dcos-config/*').stdout).not.toMatch(/^.{8}w/m)

    const plan = await planned(host)
    expect(writable(host)).toBe(before)
    expect(await protectServedFilesHandler.probe(protection(host), host.ctx, context)).toBe('absent')
    await carryOut(host, plan)

    expect(writable(host)).toBe('')
    expect(await protectServedFilesHandler.probe(protection(host), host.ctx, context)).toBe('in-place')
  })

  test('are closed again before the exchange, which still refuses them', async () => {
    const { host, script, exchange } = await prepared()
    for (const name of ['m1', 'm2', 'm3'])
      Object.assign(host.node(name), { packages: hashUpgradeScriptPackageIds(script) })
    host.sh('bash installer.sh --generate-node-upgrade-script 2.1.1')
    await expect(serveBundleHandler.perform(exchange, host.ctx, context)).rejects.toThrow(
      /can write to .* chmod -R go-w/,
    )

    await carryOut(host, await planUpgradeFinish(host.ctx))

    expect(await serveBundleHandler.probe(exchange, host.ctx, context)).toBe('in-place')
  })

  test('are still refused by the other steps of a plan without that step', async () => {
    const host = await fakeBootstrap()
    const others = actionsOf(await planned(host)).slice(1)
    expect(others).toHaveLength(2)

    for (const action of others) await expect(perform(host, action)).rejects.toThrow('can write to')
  })

  test('are not changed below a genconf that others can write to', async () => {
    const host = await fakeBootstrap()
    host.sh('chmod 777 genconf')

    await expect(protect(host)).rejects.toThrow('can write to')

    expect(host.sh('stat -c %a genconf/serve').stdout).toBe('777\n')
  })

  test('may have links among them, which are not followed, even if one takes the place of a folder', async () => {
    const host = await fakeBootstrap()
    host.sh('mkdir -pm 777 all/java; chmod 777 all; ln -s packages genconf/serve/old')
    await planned(host)
    beforeClosing(host, 'serve', 'rm -r genconf/serve/packages; ln -s ../../all genconf/serve/packages')

    await protect(host)

    expect(host.sh('stat -c %a all all/java genconf/serve').stdout).toBe('777\n777\n755\n')
  })

  test('are refused with a hard link to a file elsewhere', async () => {
    const host = await fakeBootstrap()
    host.sh('touch own; chmod 666 own; ln own genconf/serve/packages')

    await expect(protect(host)).rejects.toThrow('packages/own is a hard link')

    expect(host.sh('stat -c %a own').stdout).toBe('666\n')
  })

  test.each(['touch', 'mkdir', 'ln -s /'])('are refused after `%s` by another user', asRoot, async make => {
    const host = await fakeBootstrap()
    const theirs = 'genconf/serve/packages/java/theirs'
    beforeClosing(host, 'java', `${make} ${theirs}; chown -h 4242 ${theirs}`)

    await expect(protect(host)).rejects.toThrow(`${theirs} belongs to neither root nor you`)

    expect(await protectServedFilesHandler.probe(protection(host), host.ctx, context)).toBe('absent')
    await expect(planned(host)).rejects.toThrow(`${theirs} belongs to neither root nor you`)
  })
})

describe('generating', needs, () => {
  test('only adds files to the served folder, and keeps the old configuration private', async () => {
    const { host } = await prepared()

    expect(host.served()).toEqual(old)
    expect(host.read('genconf/serve/packages/java/java--1.tar.xz')).toBe('old')
    expect(host.sh('stat -c %a genconf/serve/packages/mesos/* genconf/config-2.1.1-*').stdout).toBe('644\n600\n')
    expect(host.sh('ls genconf-bundles').stdout).toBe('installer.log\nrun-1\n')
  })

  test('follows links in genconf, and leaves out those that lead nowhere', async () => {
    const host = await fakeBootstrap()
    host.sh('mkdir git; cd genconf; mv config.yaml ip-detect ../git; ln -s ../git/* .; ln -s editor .#config.yaml')

    expect(await carryOut(host, await planned(host))).toMatch(/dcos_node_upgrade.sh$/)
  })

  test.each([
    ['no ca', ':', 'new'],
    ['only a psk', 'mkdir ca; touch ca/psk', 'new'],
    ['an authority', 'mkdir ca; printf old | tee ca/root-cert.pem ca/root-key.pem', 'old'],
  ])('with %s in genconf, keeps the key that the bundle trusts', async (_, setUp, key) => {
    const host = await fakeBootstrap()
    host.configure({ exhibitor_tls_enabled: true })
    host.sh(`umask 077; cd genconf; ${setUp}`)

    await carryOut(host, await planned(host))

    expect(host.read('genconf/ca/root-key.pem')).toBe(key)
    expect(host.sh('stat -c %a genconf/ca/root-key.pem genconf/bin/*').stdout).toBe('600\n755\n')
  })

  test.each([
    [{ exhibitor_tls_required: true }, '2.2.1', /^No certificates for Exhibitor; .*generated no script/],
    [{ cluster_docker_credentials: 'sesame' }, '2.2.1', /^cluster_docker_credentials: \(see the log\); the installer/],
    [{}, '2.1.2', /^the installer is DC\/OS 2.2.1, not 2.1.2$/],
  ])('with %j for %s fails, and leaves no bundle', async (changes, to, words) => {
    const host = await fakeBootstrap()
    host.configure(changes)

    await expect(carryOut(host, await planned(host, { to }))).rejects.toThrow(words)

    expect(await listPreparedBundles(host.ctx)).toEqual([])
    expect(host.served()).toEqual(old)
  })

  test.each(['installer.sh', 'genconf/config.yaml', 'genconf/ip-detect'])(
    'fails if %s was changed after the plan',
    async file => {
      const host = await fakeBootstrap()
      const plan = await planned(host)
      host.sh(`echo >>${file}`)

      await expect(carryOut(host, plan)).rejects.toThrow('has changed since the plan was made')
    },
  )

  test("fails if a master can't download the script", async () => {
    const host = await fakeBootstrap()
    host.configure({ bootstrap_url: 'http://other.example' })

    await expect(carryOut(host, await planned(host))).rejects.toThrow(/m1 can't fetch .* bootstrap_url/)
  })

  test('cut off in a package, it serves no half of it, and the next run adds it', async () => {
    const host = await fakeBootstrap()
    host.program('cp', 'case $1 in *mesos*) echo half >"$2"; kill -9 $PPID;; *) exec /bin/cp "$@";; esac')
    await expect(carryOut(host, await planned(host))).rejects.toThrow('left no bundle')
    expect(host.sh('cd genconf/serve; ls -d upgrade packages/mesos/*.xz').stdout).toBe('')
    host.sh('rm bin/cp')

    await carryOut(host, await planned(host), 'run-2')

    expect(host.sh('tar -tf genconf/serve/packages/mesos/*').stdout).toContain('pkginfo.json')
  })
})

describe('serving', needs, () => {
  test('killed after any move, it leaves whole files, changes dcos_install.sh last, and can be repeated', async () => {
    const { host, exchange } = await prepared()
    const of = (folder: string) => entryFiles.map(name => host.read(`genconf-bundles/run-1/${folder}/${name}`))
    host.program('mv', '/bin/mv "$@"; kill -9 $PPID')

    for (let moves = 1; moves <= 8; moves++) {
      expect(await serveBundleHandler.probe(exchange, host.ctx, context)).toBe('absent')
      await expect(serveBundleHandler.perform(exchange, host.ctx, context)).rejects.toThrow('exit 137')
      expect(host.served()).toEqual(of('new').fill('old', Math.floor(moves / 2)))
    }

    expect(await serveBundleHandler.probe(exchange, host.ctx, context)).toBe('in-place')
    expect(of('old')).toEqual(old)
  })

  test('is the last step of an upgrade, unless its script was made by hand', async () => {
    const { host, scriptUrl, script, exchange } = await prepared()
    const again = (plan: DcosPlan) =>
      replanAndCompare(host.ctx, { path: 'plan.json', plan, madeFrom: { command: 'upgrade', scriptUrl } })
    host.node('m1').script = script

    const usual = await planUpgrade(host.ctx, { scriptUrl })
    const byHand = await planUpgrade(host.ctx, { scriptUrl: scriptUrl.replace(/\w{32}/, '0123') })

    expect(actionsOf(await again(usual)).at(-1)).toEqual(exchange)
    expect(actionsOf(byHand)).not.toContainEqual(exchange)
  })

  test('--to finds the prepared bundle, unless a script is named for that version', async () => {
    const { host, scriptUrl, script } = await prepared()
    host.node('m1').script = script
    const urlFor = async (flags: object, inFile?: string) => {
      const file = { ...host.ctx.file, upgrade: { ...host.ctx.file.upgrade, scriptUrl: inFile } }
      const { madeFrom } = await planUpgrade({ ...host.ctx, file }, flags)
      return madeFrom && 'scriptUrl' in madeFrom ? madeFrom.scriptUrl : expect.unreachable('the plan names no script')
    }
    const byHand = scriptUrl.replace(/\w{32}/, '0123')

    expect(await urlFor({ to: '2.2.1' })).toBe(scriptUrl)
    expect(await urlFor({ to: '2.2.1' }, 'ftp://gone.example/upgrade.sh')).toBe(scriptUrl)
    expect(await urlFor({ to: '2.2.1' }, byHand)).toBe(byHand)
    expect(await urlFor({ to: '2.2.1', scriptUrl: byHand })).toBe(byHand)
    await expect(urlFor({ to: '2.2.2' })).rejects.toThrow('where the node upgrade script is')
    await expect(urlFor({})).rejects.toMatchObject({ next: [expect.stringContaining('upgrade --to 2.2.1 --plan')] })
  })

  test('a rehearsal needs no --to, since advice names it without one', async () => {
    const { host, scriptUrl, script } = await prepared()
    host.node('m1').script = script

    expect(JSON.stringify(await planUpgradeRehearsal(host.ctx, {}))).toContain(scriptUrl)
  })

  test('a saved plan of 0.4.0 is refused for the step that protects the served files', async () => {
    const { host, scriptUrl, script } = await prepared()
    host.node('m1').script = script
    const usual = await planUpgrade(host.ctx, { scriptUrl })
    const stages = usual.stages
      .filter(({ id }) => id !== 'backup-2')
      .map(each => ({ ...each, parts: each.parts.filter(({ id }) => id !== 'after/protect') }))
    const again = (plan: DcosPlan) =>
      replanAndCompare(host.ctx, { path: 'plan.json', plan, madeFrom: { command: 'upgrade', scriptUrl } })

    expect(actionsOf(await again(usual)).at(-2)?.type).toBe('protect-served-files')
    await expect(again({ ...usual, stages })).rejects.toMatchObject({
      message: expect.stringContaining('after/protect is not in the plan'),
      next: [`make a new plan:  dcosctl upgrade --script-url ${scriptUrl} --plan --out FILE`],
    })
  })

  test('after the upgrade, only a bundle whose packages all masters run is served', async () => {
    const { host, scriptUrl, script, exchange } = await prepared()
    const upgraded = { version: '2.2.1', packages: hashUpgradeScriptPackageIds(script) }
    for (const name of ['m1', 'm2', 'a1']) Object.assign(host.node(name), upgraded)
    host.node('m3').version = '2.2.1'
    await expect(planUpgradeFinish(host.ctx)).rejects.toThrow('installed on all masters')
    expect(actionsOf(await planUpgrade(host.ctx, { scriptUrl }))).not.toContainEqual(exchange)

    Object.assign(host.node('m3'), upgraded)

    expect(actionsOf(await planUpgradeFinish(host.ctx))).toEqual([
      { type: 'protect-served-files', genconf: host.genconf },
      exchange,
    ])
  })
})
