// @module-tag extended
// @module-tag rounds
// @module-tag long
// A member of a real ensemble has silently lost data: it is found, is no source of backups, and is cured. Told in order.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { chooseRounds, chooseShare } from '../../utils/sampling.ts'
import { loseWrites, restart, type Victim } from '../helpers/diverge.ts'
import { openSite, restoreAll, type Site, succeeds } from '../helpers/ensemble-site.ts'
import type { Operator } from '../helpers/operator.ts'

const names = ['zk1', 'zk2', 'zk3']
const data = '/var/lib/zookeeper/version-2'
const config = '/opt/zookeeper/conf/zoo.cfg'
const oneLine = (text: string) => text.replaceAll(/\s+/g, ' ')

describe.for(chooseShare(['3.4.14', '3.8.6'] as const, 2))('%s', unless(labUnavailable({ s3: false })), version => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let odd = ''

  beforeAll(async () => {
    site = await openSite(3)
    ensemble = await startEnsemble(site.lab, names, { version })
    operator = await site.operatorFor('zk1')
    await writeTo(ensemble, create('/app'), create('/app/a', 'one'))
  })
  afterAll(() => site?.close())

  const victim = (): Victim => ({
    lab: site.lab,
    name: odd,
    unit: 'zookeeper',
    snapshots: data,
    logs: data,
    untilServing: () => ensemble.untilServing(),
  })
  const others = () => names.filter(name => name !== odd)
  const set = (path: string, text: string) => writeTo(ensemble, { op: 'set', path, data: text })

  /** On the follower that a backup would choose. */
  async function lose(write: () => Promise<unknown>): Promise<void> {
    odd = (await ensemble.modeOf('zk1')) === 'follower' ? 'zk1' : 'zk2'
    await loseWrites(victim(), write, () => set('/app', 'later'))
  }

  /** Afterwards its newest snapshot and its logs show no gap. */
  async function snapshotAgain(): Promise<void> {
    await restart(victim(), `echo snapCount=10 >>${config}`)
    for (let round = 0; round < 8; round++) await set('/app', `round ${round}`)
    await restart(victim(), `sed -i /snapCount/d ${config}`)
  }

  async function type(...args: readonly string[]) {
    const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
    return { exit, text: oneLine(stdout + stderr) }
  }

  function newestContent(): unknown {
    const manifest = readFileSync(join(site.store, 'lab', operator.runs().at(-1) ?? '', 'manifest.json'), 'utf8')
    return JSON.parse(manifest).objects.find(({ name }: { name: string }) => name.startsWith('zookeeper/')).content
  }

  const failsWith = (text: string) => ({ exit: 3, text: expect.stringContaining(text) })
  const passesWith = (text: string) => ({ exit: 0, text: expect.stringContaining(text) })
  const rebuild = (node: string) => ['restore', '--only', 'zookeeper', '--node', node]

  async function expectSameTrees(): Promise<void> {
    const [first, ...rest] = await Promise.all(names.map(name => servedTree(ensemble, name, '/app')))
    expect(rest).toEqual([first, first])
    expect(await type('check')).toMatchObject(passesWith('no difference between zk1, zk2 and zk3'))
    expect(await type('check', 'zookeeper-same-trees')).toMatchObject({ exit: 0 })
  }

  test('check names the member that has lost 20 znodes, and the command that cures it', async () => {
    await lose(async () => {
      await writeTo(ensemble, ...Array.from({ length: 20 }, (_, at) => create(`/app/n${at}`)))
      // The first backup creates the znodes of the lock.
      await succeeds(operator, 'backup')
    })

    const { exit, text } = await type('check')

    expect(text).toMatch(new RegExp(`${odd} has 2\\d znodes fewer than ${others().join(' and ')} at the same zxid`))
    expect(text).toContain(`dcosctl ${rebuild(odd).join(' ')}`)
    expect(exit).toBe(3)
    expect(await type('check', 'zookeeper-same-trees')).toMatchObject(failsWith('missing znodes (/app/n0, …)'))
  })

  test.for(['files', 'api'])('a backup by way of %s has the data of the majority, and warns', async way => {
    if (way === 'files') await snapshotAgain()

    expect(await type('backup', '--way', way)).toMatchObject(passesWith(`members disagree: ${odd} has`))

    expect(newestContent()).toMatchObject({ from: expect.toBeOneOf(others()), oddMembers: [odd] })
    expect(newestContent()).not.toHaveProperty('noMajority')
    expect(await type('restore', 'latest', '--only', 'path:/app', '--plan')).toMatchObject(
      passesWith('This plan compares with the majority'),
    )
    if (way === 'files')
      expect(await succeeds(operator, 'inspect', 'zookeeper', 'latest', '--json')).toContain('/app/n19')
  })

  test('without a majority the backup is taken, marked, and exits with 3', async () => {
    const [, third = ''] = others()
    await ensemble.stop([third])
    await ensemble.untilServing(names.filter(name => name !== third))
    const ended = await type('backup')
    await ensemble.start([third])
    await ensemble.untilServing()

    expect(newestContent(), ended.text).toMatchObject({ from: others()[0], noMajority: true })
    expect(ended).toMatchObject(failsWith('no majority agrees'))
  })

  test('a healthy member is not rebuilt, and the odd one is', async () => {
    const [healthy = ''] = others()
    expect(await type(...rebuild(healthy), '--confirm', 'lab')).toMatchObject({
      exit: 10,
      text: expect.stringContaining(rebuild(odd).join(' ')),
    })

    await succeeds(operator, ...rebuild(odd), '--confirm', 'lab')

    expect((await servedTree(ensemble, odd, '/app')).has('/app/n19')).toBe(true)
    await expectSameTrees()
  })

  test('a lost change of data is found by the digest where there is one, and by the deep check', async () => {
    await succeeds(operator, 'backup')
    await lose(() => set('/app/a', 'two'))
    const finding = failsWith(`${odd} differs from ${others().join(' and ')}: 1 changed znode (/app/a)`)

    for (const next of [snapshotAgain, async () => {}]) {
      expect(await type('check')).toMatchObject(version === '3.4.14' ? { exit: 0 } : finding)
      expect(await type('check', 'zookeeper-same-trees')).toMatchObject(finding)
      await next()
    }
  })

  test('the preview of a whole restore shows what each member loses, and the restore cures', async () => {
    const [backup = ''] = operator.runs().slice(-1)
    if (version === '3.8.6') {
      expect(await type('backup')).toMatchObject(passesWith(`members disagree: ${odd} differs`))
      expect(newestContent()).toMatchObject({ from: expect.toBeOneOf(others()) })
      await succeeds(operator, 'restore', 'latest', '--only', 'zookeeper', '--plan')
    }

    const { text } = await type('restore', backup, '--only', 'zookeeper', '--plan')

    expect(text).toContain(`Compared with now on ${others().join(' and ')}: none created; 1 changed (/app/a)`)
    expect(text).toContain(`Compared with now on ${odd}: the data and ACLs are the same`)
    expect(text).not.toContain('nothing would change')
    await succeeds(operator, ...restoreAll(backup))
    await expectSameTrees()
  })

  test('repeated checks, also deep ones, under load raise no alarm', async ({ annotate }) => {
    const load = await startLoad(ensemble)
    const seen: string[] = []
    const rounds = chooseRounds(22, 110)
    for (let round = 1; round <= rounds; round++) {
      const check = round % 11 > 0 ? 'zookeeper-same-data' : 'zookeeper-same-trees'
      const { stdout } = await operator.dcosctl(['check', check, '--json'])
      seen.push(JSON.parse(stdout).checks.find(({ id }: { id: string }) => id === check).saw)
    }
    await load.stop()

    expect(seen.filter(saw => !/^(no difference|every znode is the same)|too many writes/.test(saw))).toEqual([])
    expect(seen.filter(saw => saw.startsWith('every znode is the same'))).toHaveLength(rounds / 11)
    expect(seen).toContainEqual(expect.stringMatching(/^no difference/))
    await annotate(`${seen.filter(saw => saw.includes('too many writes')).length} of ${seen.length} could not compare`)
  })
})
