// What changes of members plan and refuse, and when their gates pass.

import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { readScript } from '../../../../../src/base/shell/script.ts'
import { applyMemberEdit } from '../../../../../src/cluster/config/edit-members.ts'
import { loadClusterFile } from '../../../../../src/cluster/config/load.ts'
import { parseKeyValues } from '../../../../../src/cluster/dcos/key-values.ts'
import { refuseIfSettingsChanged } from '../../../../../src/cluster/discovery/zookeeper/changed-settings.ts'
import { verifyAddressOfChangingMember } from '../../../../../src/cluster/ensemble/identity.ts'
import { parseZooCfg, parseZooCfgServers } from '../../../../../src/formats/zookeeper/zoo-cfg.ts'
import {
  listFirstStartEdits,
  listServerListEdits,
} from '../../../../../src/operations/members/membership/list-edits.ts'
import { identifyMachine, planNewMachine } from '../../../../../src/operations/members/membership/new-machine.ts'
import {
  type MembershipRequest,
  planMembershipChange as planMembershipChangeAlone,
} from '../../../../../src/operations/members/membership/plan.ts'
import { planEditedList as planEditedListAlone } from '../../../../../src/operations/members/membership/plan-edited-list.ts'
import type { Check } from '../../../../../src/plan/checks.ts'
import { type ConsentFlags, listMissingAcceptances } from '../../../../../src/plan/consent.ts'
import { type DcosPlan, parsePlan } from '../../../../../src/plan/dcos-plan.ts'
import { listChecks } from '../../../../../src/plan/types.ts'
import { gateChecks } from '../../../../../src/runs/gates.ts'
import { createDirectoryStore } from '../../../../../src/store/directory.ts'
import { asCommand } from '../../../../utils/as-command.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { noteTexts, reportTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { fakeEnsemble } from '../../../cluster/ensemble/fake-ensemble.ts'
import { shellWith, writeFiles } from '../shell.ts'
import { server } from './quorum-model.ts'

const planMembershipChange = asCommand(planMembershipChangeAlone)
const planEditedList = asCommand(planEditedListAlone)

vi.mock('../../../../../src/operations/members/membership/new-machine.ts', { spy: true })

/** zk1 leads. */
async function ensemble(size: number) {
  const fake = fakeEnsemble(size)
  const { kind, cluster, members = [] } = fake.ctx.file
  const path = join(scratch(), 'dcosctl.yaml')
  writeFileSync(path, stringify({ kind, cluster, members, ssh: {} }), { mode: 0o600 })
  const store = createDirectoryStore(scratch())
  const nodes = new Map(members.map(({ name, address }) => [name, { name, address, role: 'master' as const }]))
  const ctx = { ...fake.ctx, ...(await loadClusterFile([{ path, isFound: false }])), nodes, store: async () => store }
  return {
    ...fake,
    ctx,
    edit(ids: readonly number[], pattern: RegExp, text: string) {
      for (const { files } of ids.map(fake.member))
        files['/etc/zoo.cfg'] = files['/etc/zoo.cfg']?.replace(pattern, text) ?? ''
    },
    /** Lets the script with these words print this. */
    prints(id: number, words: string, stdout: string) {
      fake.member(id).answer = script => (script.includes(words) ? { exit: 0, stdout, stderr: '' } : undefined)
    },
    plan: (request: Partial<MembershipRequest> & ConsentFlags) =>
      fake.logIn().then(() => planMembershipChange(ctx, { add: [], remove: [], reason: 'test', ...request }, 'ann')),
    planRestart: () => fake.logIn().then(() => planEditedList(ctx, { reason: 'test' }, 'ann')),
    ask: (check: Check, isRetry = false) => gateChecks[check.type](check as never, ctx, gateContextOf({ isRetry })),
  }
}

const stagesOf = (plan: DcosPlan | undefined) => plan?.stages.map(({ id }) => id).join(' ')
const listOf = (...ids: readonly number[]) => ids.map(id => server(id))

describe('a removal', () => {
  test('takes the lead from the server first, and stops it last', async () => {
    const planned = await (await ensemble(5)).plan({ remove: ['zk1'] })

    expect(parsePlan(planned)).toEqual(planned)
    expect(stagesOf(planned)).toBe('preflight start backup restart-1-zk1 restart-1 retire-2-zk1 after')
    expect(noteTexts(planned).join('\n')).toMatch(
      /^- server.1=zk1.*string: zk1:2181,.*string: zk2:2181,.*Warning: 4 voters.*Ansible/s,
    )
  })

  test('needs an acceptance if one of its restarts brings an older release', async () => {
    const { plan, member } = await ensemble(5)
    member(3).nextVersion = '3.8.6'

    await expect(plan({ remove: ['zk2'] })).rejects.toThrow('zk3: 3.9.5 now, 3.8.6 at its next start')
    const checks = listChecks(await plan({ remove: ['zk2'], accept: ['other-release'] }))
    expect(checks).toContainEqual({ type: 'keeps-release', node: 'zk3', accepted: '3.8.6' })
    expect(checks).toContainEqual({ type: 'keeps-release', node: 'zk4' })
  })

  test('needs an acceptance for clients, which it names', async () => {
    const { plan, prints } = await ensemble(5)
    prints(2, 'ESTABLISHED', '0000000000000000FFFF0000090200C0\n090200C0\nB80D0120000000000000000001000000\n')
    await expect(plan({ remove: ['zk2'] })).rejects.toThrow('zk2 has clients on 192.0.2.9, 2001:db8::1.')
    expect((await plan({ remove: ['zk2'], accept: ['connected-clients'] })).accepted).toHaveLength(1)
  })

  test('of a server that runs without serving asks for its clients, and gives it a unit to stop it with', async () => {
    const { ctx, plan, prints, member } = await ensemble(5)
    prints(2, 'ESTABLISHED', '090200C0\n')
    member(2).mode = 'read-only'
    await expect(plan({ remove: ['zk2'] })).rejects.toThrow('zk2 has clients on 192.0.2.9.')

    Object.assign(ctx.file.members?.[1] ?? expect.unreachable(), { unit: undefined })
    const { stages } = await plan({ remove: ['zk2'], accept: ['connected-clients'] })
    expect(stages[0]?.parts.at(-1)).toMatchObject({ action: { type: 'give-zookeeper-unit', node: 'zk2' } })
  })

  test('that is only shown knows which acceptance its run would lack', async () => {
    const { plan, member } = await ensemble(3)
    member(2).process = undefined
    expect(listMissingAcceptances(await plan({ remove: ['zk2'], plan: true, accept: ['outage'] }))).toEqual([])
    expect(listMissingAcceptances(await plan({ remove: ['zk2'], plan: true }))).toEqual(['outage'])
  })

  test('needs an acceptance for an outage, and offers the old address of a dead server first', async () => {
    const { plan, member } = await ensemble(3)
    member(2).process = undefined
    const { next } = await plan({ remove: ['zk2'] }).catch(error => error)
    expect(next.map(String)).toEqual([
      expect.stringMatching(/node replace zk2$/),
      expect.stringContaining('--accept outage'),
    ])
  })

  test('takes no server for dead that only refuses the login', async () => {
    const { ctx, logIn, prints } = await ensemble(5)
    await logIn()
    ctx.setupAtLogin?.delete('zk5')
    const plan = () => planMembershipChange(ctx, { add: [], remove: ['zk5'], reason: 'test' }, 'ann')
    prints(1, '/dev/tcp', 'timeout: not found\n')
    await expect(plan()).rejects.toThrow('could not try whether it is dead')
    prints(1, '/dev/tcp', '/dev/tcp/zk5/3888: no answer\n/dev/tcp/192.0.2.5/3888: no answer\n')
    expect(reportTexts(await plan()).join()).toContain('if it comes back')
    prints(1, '/dev/tcp', '/dev/tcp/zk5/3888: Invalid argument\n/dev/tcp/192.0.2.5/3888: open\n')
    await expect(plan()).rejects.toThrow('still answers zk1')
  })

  test('keeps a dead server in the cluster file if it has come back meanwhile', async () => {
    const { ctx, logIn, prints, ask } = await ensemble(5)
    await logIn()
    ctx.setupAtLogin?.delete('zk5')
    const probeFinds = (outcome: string) =>
      prints(1, '/dev/tcp', `/dev/tcp/zk5/3888: no answer\n/dev/tcp/192.0.2.5/3888: ${outcome}\n`)
    probeFinds('no answer')
    const { stages } = parsePlan(await planMembershipChange(ctx, { add: [], remove: ['zk5'], reason: 'test' }, 'ann'))
    const [, gate, edit] = stages.find(({ id }) => id.startsWith('retire'))?.parts ?? []
    const check = gate?.kind === 'gate' ? gate.check : expect.unreachable()

    expect(edit).toMatchObject({ action: { type: 'edit-cluster-file' } })
    expect(await ask(check)).toMatchObject({ passed: true })
    probeFinds('open')
    expect(await ask(check)).toMatchObject({ passed: false, observed: 'it is back, and answers zk1' })
    prints(1, '/dev/tcp', '')
    expect(await ask(check)).toMatchObject({ passed: false, unknown: true })
  })

  test.each<[string, (fake: Awaited<ReturnType<typeof ensemble>>) => unknown]>([
    ['only while they have a quorum', ({ member }) => Object.assign(member(1), { mode: 'looking' })],
    ["3.5.8 can't safely", ({ member }) => Object.assign(member(3), { version: '3.5.8' })],
    ['out of date', ({ edit }) => edit([3], /$/, '\nserver.9=zk9:2888:3888')],
    ['one address for each', ({ edit }) => edit([3], /$/, '|other:2888:3888')],
    ["can't be edited", ({ ctx }) => rmSync(ctx.path)],
  ])('is refused: %s', async (words, prepare) => {
    const fake = await ensemble(5)
    prepare(fake)
    await expect(fake.plan({ remove: ['zk2'] })).rejects.toThrow(words)
  })
})

describe('a replacement at the old address', () => {
  const request = { add: ['zk3'], remove: ['zk3'] }

  test('is refused while the member serves', async () => {
    await expect((await ensemble(3)).plan(request)).rejects.toThrow('zk3 serves')
  })

  test('needs an acceptance if the copied installation has an older release, although nobody restarts', async () => {
    const { plan, member } = await ensemble(3)
    member(3).process = undefined
    member(1).nextVersion = '3.8.6'
    const planCopy = (flags: ConsentFlags) => {
      vi.mocked(planNewMachine).mockImplementationOnce(async (_, node, { copy }) => ({
        node,
        copy,
        install: undefined,
      }))
      return plan({ ...request, ...flags })
    }

    await expect(planCopy({})).rejects.toThrow(/copy of the installation of zk1.*3.9.5 now, 3.8.6 at its next start/s)
    const checks = listChecks(await planCopy({ accept: ['other-release'] }))
    expect(checks).toContainEqual({ type: 'keeps-release', node: 'zk1', accepted: '3.8.6' })
    expect(checks).toContainEqual(expect.objectContaining({ type: 'same-as-model', acceptedRelease: '3.8.6' }))
  })

  test('names all that is wrong with the machine, and its gate sees data that came later', async () => {
    const { plan, member, prints, ask } = await ensemble(3)
    member(3).process = undefined
    expect(await ask({ type: 'machine-is-empty', node: 'zk3' })).toMatchObject({ passed: true })
    prints(3, 'snapshot.0', 'data=/data/version-2\nprograms=/opt/lib\n')

    await expect(plan(request)).rejects.toThrow(
      /data in .data.version-2.*lacks Java and ZooKeeper's package.*other programs.*no address of zk1/,
    )
    expect(await ask({ type: 'machine-is-empty', node: 'zk3' })).toMatchObject({ passed: false })
  })

  test.each(['port=2181', 'server=70', 'data=/data/version-2'])(
    'does not take %s for its own work after a pause',
    async line => {
      const { prints, ask } = await ensemble(3)
      prints(
        3,
        'snapshot.0',
        `${line}
`,
      )
      expect(await ask({ type: 'machine-is-empty', node: 'zk3' }, true)).toMatchObject({ passed: false })
    },
  )

  test('logs in to no machine with another address', async () => {
    const { ctx } = await ensemble(3)
    const login = verifyAddressOfChangingMember(
      await ctx.hosts.host('zk2'),
      ctx.file.members?.[2] ?? expect.unreachable(),
      'root',
    )
    await expect(login).rejects.toThrow('192.0.2.2, not 192.0.2.3')
  })
})

test('an addition that was abandoned is finished by the same command', async () => {
  const { plan, edit } = await ensemble(4)
  await expect(plan({ add: ['zk4'] })).rejects.toThrow('has zk4 already')
  edit([1, 2], /server.4.*/, '')
  expect(stagesOf(await plan({ add: ['zk4'] }))).toBe('preflight start backup restart-1 restart-2 after')
})

test.each([{ add: ['zk4'] }, { add: ['zk4'], remove: ['zk4'] }])(
  'a server of an abandoned addition that is down must be started or removed: %j',
  async request => {
    const { plan, edit, member } = await ensemble(4)
    edit([1, 2, 3], /server.4.*/, '')
    member(4).process = undefined

    await expect(plan(request)).rejects.toThrow('an unfinished run has left it out of some lists')
    expect(stagesOf(await plan({ remove: ['zk4'], accept: ['outage'] }))).toContain('retire')
  },
)

test("an addition is refused where the members' logins with Kerberos would keep the new host out", async () => {
  const { plan, edit } = await ensemble(3)
  edit([1, 2, 3], /$/, '\nquorum.auth.serverRequireSasl=true\nquorum.auth.kerberos.servicePrincipal=zk/_HOST')
  vi.mocked(identifyMachine).mockResolvedValueOnce({ name: 'zk4', address: '192.0.2.4' })

  await expect(plan({ add: ['zk4'] })).rejects.toThrow('would not let zk4 in')
})

describe('a list that the operator has edited', () => {
  test('is applied by a restart', async () => {
    const { planRestart, edit } = await ensemble(5)
    expect(await planRestart()).toBeUndefined()
    edit([1, 2, 3, 4], /server.5.*/, '')
    expect(stagesOf(await planRestart())).toBe('preflight start backup restart-1-zk5 restart-1 retire-2-zk5 after')
    expect(noteTexts((await planRestart()) ?? { notes: [] }).join()).toContain('Take zk5 out of Ansible or Puppet')
  })

  test('with other roles holds up every other change', async () => {
    const { ctx, plan, edit } = await ensemble(5)
    edit([1, 2, 3, 4, 5], /server.[45].*/g, '$&:observer')
    await expect(plan({ remove: ['zk3'] })).rejects.toThrow('has server.4 as an observer')
    await expect(refuseIfSettingsChanged(ctx)).rejects.toThrow('has server.4 as an observer')
  })

  test.each([
    ['The files disagree', [1, 2], /server.5.*/, ''],
    ['two quorums', [1, 2, 3], /server.[45].*/g, ''],
    ['two quorums', [1, 2, 3, 4, 5], /server.[45].*/g, '$&:observer'],
    ['two machines could use that vote', [1, 2, 3, 4], /=zk5/, '=zk6'],
  ])('is refused: %s', async (words, ...change) => {
    const { planRestart, edit } = await ensemble(5)
    edit(...change)
    await expect(planRestart()).rejects.toThrow(words)
  })
})

describe('the gates', () => {
  const nodes = ['zk1', 'zk2', 'zk3', 'zk4']
  const list = listOf(1, 2, 3, 4)
  const lists = [list, listOf(1, 2, 3)]
  const canStop = { type: 'server-can-stop', node: 'zk2', nodes, lists, isOutageAccepted: false } as const
  const hasJoined = { type: 'server-has-joined', node: 'zk3', nodes, list } as const

  test.each<[Check, string, boolean]>([
    [canStop, 'leader follower follower follower', true],
    [canStop, 'leader follower looking looking', false],
    [{ ...canStop, isOutageAccepted: true }, 'leader follower looking looking', true],
    [{ ...canStop, isOutageAccepted: true }, 'leader follower follower stopped', false],
    [canStop, 'leader stopped follower follower', true],
    [canStop, 'follower follower follower follower', false],
    [hasJoined, 'leader follower follower follower', true],
    [hasJoined, 'leader follower looking follower', false],
    [hasJoined, 'leader follower looking looking', true],
    [hasJoined, 'leader follower stopped looking', false],
    [{ type: 'servers-in-sync', nodes, list }, 'leader follower follower follower', true],
    [{ type: 'servers-in-sync', nodes, list }, 'leader follower follower observer', false],
  ])('%#: $ask', async (check, modes, passed) => {
    const { ask, member, logIn } = await ensemble(4)
    await logIn()
    for (const [index, mode] of modes.split(' ').entries())
      Object.assign(member(index + 1), mode === 'stopped' ? { process: undefined } : { mode })
    expect(await ask(check)).toMatchObject({ passed })
  })

  test('see a list that somebody else has written', async () => {
    const { ask, edit } = await ensemble(4)
    edit([2], /server.4.*/, '')
    expect(await ask({ type: 'servers-have-lists', nodes, lists })).toMatchObject({ passed: true })
    edit([2], /server.3.*/, '')
    expect(await ask({ type: 'servers-have-lists', nodes, lists })).toMatchObject({
      passed: false,
      observed: 'zk2 has servers 1, 2',
    })
  })

  test('wait for a key store', async () => {
    const { ask, prints } = await ensemble(3)
    prints(3, '-r "$path"', '/etc/a.jks\n')
    const verdict = await ask({ type: 'machine-has-files', node: 'zk3', paths: ['/etc/a.jks', '/etc/b.jks'] })
    expect(verdict).toMatchObject({ passed: false, observed: "zookeeper can't read /etc/a.jks" })
  })
})

describe('the edits of zoo.cfg', () => {
  const settings = parseZooCfg(
    'server.1=0.0.0.0:2888:3888 server.2=zk2:2888:3888 group.1=1:2 weight.1=1 weight.2=2 clientPortAddress=zk1'.replaceAll(
      ' ',
      '\n',
    ),
  )

  test('touch only what changes', () => {
    const list = [server(1, { group: 1 }), server(3, { group: 1, host: '2001:db8::3', clientPort: 2181 })]
    expect(listServerListEdits(settings, list)).toEqual([
      'server.2',
      'weight.2',
      'server.3=[2001:db8::3]:2888:3888;2181',
      'group.1=1:3',
    ])
  })

  test('take an id with leading zeros for its number, as ZooKeeper does', () => {
    const padded = parseZooCfg(
      `${[1, 2, 3].map(id => `server.0${id}=zk${id}:2888:3888`).join('\n')}\ngroup.01=01:02:03\nweight.01=2`,
    )
    const [heavy, second] = [server(1, { group: 1, weight: 2 }), server(2, { group: 1 })]

    expect(parseZooCfgServers(padded)).toMatchObject([{ id: 1, weight: 2 }, { id: 2 }, { id: 3 }])
    expect(listServerListEdits(padded, [heavy, second, server(3, { group: 1, isObserver: true })])).toEqual([
      ...['server.03', 'group.01', 'weight.01'],
      ...['server.3=zk3:2888:3888:observer', 'group.1=1:2', 'weight.1=2'],
    ])
  })

  test('are refused if ZooKeeper would read another list from them', () => {
    const twice = parseZooCfg('server.1=zk1:2888:3888\nserver.01=other:2888:3888\nserver.2=zk2:2888:3888')
    expect(() => listServerListEdits(twice, listOf(1, 2, 3))).toThrow('would have servers 1, 1, 2, 3')
  })

  test('put no weight to use that had no group', () => {
    const stray = parseZooCfg('server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\nweight.1=2')
    expect(parseZooCfgServers(stray)).toMatchObject([{ weight: 1 }, { weight: 1 }])
    expect(listServerListEdits(stray, listOf(1, 2))).toEqual(['weight.1'])
  })

  test('give a replaced member the port that its clients know', () => {
    const [donor = expect.unreachable(), second = expect.unreachable()] = fakeEnsemble().ctx.file.members ?? []
    const member = applyMemberEdit([donor, { ...second, clientPort: 2183 }], 'zk2', { donor: 'zk1' })
    expect(listFirstStartEdits(parseZooCfg('clientPort=2181'), [], member, 2181, undefined)).toContain(
      'clientPort=2183',
    )
  })

  test("give a copy its own address, and the donor's line a host", () => {
    expect(
      listFirstStartEdits(settings, listOf(1, 3), { address: '192.0.2.3', clientPort: 2181 }, 2181, undefined),
    ).toEqual(expect.arrayContaining(['clientPortAddress=192.0.2.3', 'server.1=zk1:2888:3888', 'server.2']))
  })
})

test('a machine is not empty if its own zoo.cfg names other folders with data', () => {
  const folder = scratch()
  const script = readScript(import.meta, '../../../../../src/operations/members/membership/scripts/inspect-machine.sh')
  const variables = {
    config: `${folder}/zoo.cfg`,
    dataDir: `${folder}/a`,
    dataLogDir: `${folder}/a`,
    jar: '',
    clientPort: '1',
  }
  const findData = () => parseKeyValues(shellWith({ grep: 'exit 1' })(script, variables).said).getValue('data')
  writeFiles(folder, { 'other logs/version-2/log.1': 'x', 'zoo.cfg': `#dataDir=${folder}/other logs\n` })
  expect(findData()).toBeUndefined()

  writeFiles(folder, { 'zoo.cfg': `dataDir=/nowhere\r\n dataLogDir = ${folder}/other logs\r\n` })

  expect(findData()).toBe(`${folder}/other logs/version-2`)
})

describe('the ports of the servers that stay', () => {
  const listening = (...ports: readonly number[]) =>
    `own 7\n${ports.map(port => `listens 00000000:${port.toString(16)} 7\n`).join('')}`

  test('stay in a line that gets another role', () => {
    const settings = parseZooCfg('server.1=zk1:2888:3888\nserver.2=zk2:2888:3888:observer;2181;zk2:2281')

    expect(listServerListEdits(settings, listOf(1, 2))).toEqual([expect.stringMatching(/:3888;2181;zk2:2281$/)])
  })

  test('are in the lists of the plan', async () => {
    const { plan, edit } = await ensemble(5)
    edit([1, 2, 3, 4, 5], /clientPort=2181\n/, '')
    edit([1, 2, 3, 4, 5], /:3888/g, ':3888;2181;2281')

    expect(noteTexts(await plan({ remove: ['zk2'] }))).toContain('- server.2=zk2:2888:3888;2181;2281')
  })

  test.each([';2181;2281;2381', ':participant:zone-a', ';unix:/run/zk'])(
    'a line that ends with %s is refused',
    async ending => {
      const { plan, edit } = await ensemble(5)
      edit([1, 2, 3, 4, 5], /zk4:2888:3888/, `$&${ending}`)

      await expect(plan({ remove: ['zk2'] })).rejects.toThrow('does not understand all of the line server.4=')
    },
  )

  test('are looked for at the end', async () => {
    const { plan, prints, ask } = await ensemble(5)
    prints(3, 'dependent', listening(2181, 2281, 2888))
    const { stages } = await plan({ remove: ['zk2'] })
    const lastPart = stages.at(-1)?.parts.at(-1)
    const check = lastPart?.kind === 'gate' ? lastPart.check : expect.unreachable()

    // Only a leader has 2888.
    prints(3, 'dependent', listening(2181, 2281))
    expect(await ask(check)).toMatchObject({ passed: true })
    prints(3, 'dependent', listening(2181))
    expect(await ask(check)).toMatchObject({ passed: false, observed: 'zk3 no longer listens on port 2281' })
  })
})
