// @module-tag extended
// Every terminal session in the manual, typed on one cluster from the first look to the upgrade. `npm run manual` updates the pages.
import { appendFileSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { newestVersion, upgradeScriptPath } from '../../lab/services/upgrade-script-path.ts'
import { commandsOf, withOutput } from '../../repo/manual/console.ts'
import { page, pages, root } from '../../repo/manual/pages.ts'
import { recording } from '../../repo/manual/picture.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { setUpBootstrapHost } from '../helpers/bootstrap-host.ts'
import { type Desk, deskOf, type Typed } from '../helpers/desk.ts'
import { deleteApp } from '../helpers/lab-apps.ts'
import { type Leaders, leadersOf, onNode } from '../helpers/lab-cluster.ts'

const why = notInstalled(['tmux']) ?? labUnavailable({ s3: false })
const texts = new Map([...pages, page(recording)].map(({ path, text }) => [path, text]))
const shown = new Map<string, number>()
const nameOfBackup = /\d{4}-\d\d-\d\dT\d{6}Z-[0-9a-f]{4}/

describe('the terminal sessions in the manual', unless(why), () => {
  let folder = ''
  let lab: Lab
  let desk: Desk

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-manual-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 3, s3: false })
    desk = deskOf(lab)
  })
  afterAll(async () => {
    desk?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const newest = () => readdirSync(join(desk.backups, 'lab')).findLast(name => nameOfBackup.test(name)) ?? ''

  /** Types the page's next command. A backup's name in it stands for the newest one. */
  async function next(path: string, exit = 0): Promise<Typed> {
    const which = shown.get(path) ?? 0
    shown.set(path, which + 1)
    const line = commandsOf(texts.get(path) ?? '')[which]
    if (line === undefined) throw new Error(`${path} has only ${which} sessions`)
    const named = nameOfBackup.exec(line)?.[0]
    const name = named === undefined ? '' : newest()
    const typed = await desk.type(named === undefined ? line : line.replace(named, name), 280)
    expect(typed, `${line}\n${typed.text.join('\n')}`).toMatchObject({ exit })
    update(path, which, named === undefined ? typed.text : typed.text.map(text => text.replaceAll(name, named)))
    return typed
  }
  const update = (path: string, which: number, printed: readonly string[]) =>
    texts.set(path, withOutput(texts.get(path) ?? '', which, printed))

  async function healthy(): Promise<void> {
    await until('dcosctl check exits 0', 120, async () => (await desk.type('dcosctl check')).exit === 0, 500)
  }

  /** Restarts services until the same masters lead as on the pages. */
  async function leadingAre(wanted: Leaders): Promise<void> {
    const units = { zookeeper: 'dcos-exhibitor', mesos: 'dcos-mesos-master', marathon: 'dcos-marathon' }
    await until(`these lead: ${JSON.stringify(wanted)}`, 240, async () => {
      await healthy()
      const leaders = await leadersOf(lab)
      const other = (['zookeeper', 'mesos', 'marathon'] as const).find(each => leaders[each] !== wanted[each])
      if (other === undefined) return true
      const leader = leaders[other]
      if (leader !== undefined) await onNode(lab, leader, `systemctl restart ${units[other]}`, 60)
      return false
    })
  }

  const settings = (bootstrapUrl: string) => `
store: { directory: /srv/backups }
encryption: none
retention: { keep: { last: 1 } }
upgrade:
  scriptUrl: ${bootstrapUrl}${upgradeScriptPath('2.1.1', newestVersion)}
  agents: { atMost: 2, soak: 1s }
patience:
  cluster: { within: 60s, every: 1s, steady: 0s }
  master: { within: 20s, every: 1s, steady: 1s }
  agent: { within: 60s, every: 1s, steady: 0s }
`

  test('a cluster file, and a first look', async () => {
    await until('all agents are registered', 60, async () => {
      const answer = await onNode(lab, 'm1', 'curl -sL http://10.77.0.11:5050/slaves || true')
      return answer.split('"active":true').length === 4
    })
    await next('runbooks/getting-started.md')
    appendFileSync(join(desk.home, 'dcosctl.yaml'), settings(lab.description.bootstrapUrl))
    await leadingAre({ zookeeper: 'm2', mesos: 'm2', marathon: 'm3' })
    await next('runbooks/getting-started.md')
  })

  test('a backup', async () => {
    await next('runbooks/backup.md')
    await next('runbooks/backup.md')
    await next('runbooks/verify.md')
    await next('runbooks/verify.md')
    await next('runbooks/schedule.md')
  })

  test('files of a backup', async () => {
    cpSync(join(desk.backups, 'lab', newest()), desk.home, { recursive: true })
    await next('runbooks/inspect.md')
    await next('runbooks/inspect.md')
  })

  test('a lost app', async () => {
    await deleteApp(lab, '/shop/web')
    await next('runbooks/compare.md')
    await next('runbooks/restore.md')
    await next('runbooks/restore.md')
  })

  test('a master without ZooKeeper', async () => {
    await onNode(lab, 'm1', 'systemctl stop dcos-exhibitor')
    await next('runbooks/health-checks.md', 3)
    await onNode(lab, 'm1', 'systemctl start dcos-exhibitor')
    await healthy()
    await next('runbooks/health-checks.md')
  })

  test('the plan of a bundle', async () => {
    const file = join(desk.home, 'dcosctl.yaml')
    const before = readFileSync(file)
    appendFileSync(file, `bootstrap: ${JSON.stringify(await setUpBootstrapHost(lab))}\n`)
    await next('runbooks/upgrade.md')
    writeFileSync(file, before)
  })

  test('an upgrade that pauses', async () => {
    await next('runbooks/upgrade.md')
    await lab.fault('registrar-does-not-recover', 'm1')
    const paused = await next('runbooks/upgrade.md', 20)
    await next('runbooks/troubleshooting.md')
    await lab.fault('registrar-does-not-recover', 'm1', 'off')
    const resumed = await next('runbooks/upgrade.md')
    update(recording, 0, paused.screen)
    update(recording, 1, resumed.screen)
  })

  test('old backups, and a damaged one', async () => {
    await next('runbooks/prune.md')
    const damaged = join(desk.backups, 'lab', newest(), 'marathon/groups.json.zst')
    writeFileSync(damaged, readFileSync(damaged).subarray(1))
    await next('runbooks/verify.md', 3)
  })

  test.each([...texts.keys()])('%s shows what dcosctl prints today', async path => {
    const text = texts.get(path) ?? ''
    if (path !== recording) expect(shown.get(path) ?? 0).toBe(commandsOf(text).length)
    await expect(text).toMatchFileSnapshot(join(root, path))
  })
})
