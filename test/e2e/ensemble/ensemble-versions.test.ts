// @module-tag extended
// @module-tag rounds
// Any version and layout of ZooKeeper is backed up under load and restored. The client's own record is the truth.
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { samples } from '../../lab/ensemble/samples.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { type Load, servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import { differences, queue, top, withoutEphemerals } from '../../lab/load/record.ts'
import { enqueue, remove } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { chooseShare } from '../../utils/sampling.ts'
import {
  type Backup,
  expectServed,
  openSite,
  restoreAll,
  type Site,
  succeeds,
  takeBackup,
} from '../helpers/ensemble-site.ts'
import type { Operator } from '../helpers/operator.ts'

const newMembers = ['zk5', 'zk6', 'zk7']

describe.for(chooseShare(samples, 3))('$name', unless(labUnavailable({ s3: false })), ({ members, layout }) => {
  let site: Site
  let ensemble: Ensemble
  let load: Load
  let operator: Operator
  let backup: Backup

  beforeAll(async () => {
    site = await openSite(7)
    ensemble = await startEnsemble(site.lab, members, layout)
    operator = await site.operatorFor(members.at(-1) ?? '')
  })
  afterAll(() => site?.close())

  test('init finds every member as it was installed, and the check passes', async () => {
    const { start, unit, user, clientPort, dataDir, dataLogDir, observers } = ensemble.layout
    const found: readonly Record<string, unknown>[] = parse(readFileSync(operator.configPath, 'utf8')).members
    const hasUnit = start === 'unit' || start === 'zookeeperd'

    expect(found).toMatchObject(
      ensemble.hosts.map(({ name, address }) => ({ name, address, runAs: user, clientPort, dataDir })),
    )
    for (const member of found)
      expect([member.unit, member.dataLogDir]).toEqual([hasUnit ? `${unit}.service` : undefined, dataLogDir])
    expect(found.filter(({ observer }) => observer).map(({ name }) => name)).toEqual(observers)
    await succeeds(operator, 'check')
  })

  test('backups under load hold exactly what the client had written at their zxid', async () => {
    load = await startLoad(ensemble, { ballast: 2 })
    for (let round = 0; round < 3; round++) {
      const acknowledged = load.record().at(-1)?.zxid ?? Number.NaN

      backup = await takeBackup(operator)

      expect(backup.zxid).toBeGreaterThan(acknowledged)
      expect(differences(await load.treeAt(backup.zxid), backup.tree)).toEqual([])
    }
    await load.stop()
  })

  test("the backup passes a drill with the member's own ZooKeeper", async () => {
    const answer = await succeeds(operator, 'backup', 'verify', '--drill-on', 'zk1', '--json')

    const { drilled } = JSON.parse(answer)
    expect(drilled).toMatchObject({ differing: 0, zxid: `0x${backup.zxid.toString(16)}` })
    expect(drilled.znodes).toBeGreaterThan(backup.tree.size)
    if (layout.version !== 'debian') expect(drilled.version).toBe(layout.version)
  })

  test('a restore by path brings back a queue with its counter, and secrets with their ACLs', async () => {
    const secrets = [`${top}/secrets/hidden-1`, `${top}/secrets/frozen-1`]
    const isLost = ([path]: readonly [string, unknown]) => path.startsWith(queue) || secrets.includes(path)
    const lost = [...(await servedTree(ensemble))].filter(isLost).map(([path]) => path)
    await writeTo(ensemble, ...lost.toSorted().toReversed().map(remove))

    await succeeds(operator, 'restore', 'latest', '--only', `path:${top}`, '--confirm', 'lab')

    const served = new Map([...(await servedTree(ensemble))].filter(isLost))
    expect(differences(new Map([...backup.tree].filter(isLost)), served, ['data', 'acl', 'counter'])).toEqual([])
  })

  test('a whole restore puts every member back to the backup', async () => {
    await succeeds(operator, ...restoreAll('latest'))

    await expectServed(ensemble, await load.treeAt(backup.zxid))
    await succeeds(operator, 'check')
  })

  test('the hosts are lost: a new ensemble gets the same tree, and its queue counts on', async () => {
    for (const host of ensemble.hosts) await host.powerCut()
    const next = await startEnsemble(site.lab, newMembers, { ...layout, observers: [], dataDir: '/srv/zookeeper' })
    const successor = await site.successorFor('zk5')
    const wanted = withoutEphemerals(await load.treeAt(backup.zxid))

    await succeeds(successor, ...restoreAll('latest', 'lab@zk5'))

    await expectServed(next, wanted)
    // Only the files tell whether containers and TTL znodes still are such.
    expect(differences(wanted, (await takeBackup(successor)).tree)).toEqual([])
    const number = String(wanted.get(queue)?.counter).padStart(10, '0')
    expect((await writeTo(next, enqueue('next'))).changes).toMatchObject([{ path: `${queue}/item-${number}` }])
    if (layout.version === '3.4.14') return
    for (const name of newMembers) {
      const config = (await servedTree(next, name, '/zookeeper')).get('/zookeeper/config')
      expect(config?.data.match(/zk\d/g), name).toEqual(newMembers)
    }
  })
})
