// What people wait for on 3 masters and 3 agents.
import { join } from 'node:path'
import { labUnavailable } from '../lab/lab.ts'
import { type BenchDesk, proveUpgraded, withDesk } from './bench-desk.ts'
import { inTurn } from './in-turn.ts'
import { type Cost, medianCost, missing } from './measure.ts'
import { assertDone, prints } from './proof.ts'
import { atMost, figure, log } from './report.ts'

const bench = 'waiting'
const manyBackupsCount = 600

type Command = (desk: BenchDesk) => Promise<Cost>

const check: Command = ({ time, dcosctl }) => time([dcosctl, 'check'], prints(/ on 6 of 6 nodes$/m))

const status: Command = ({ time, dcosctl }) =>
  time([dcosctl, 'status'], prints(/^m3 +\S+ +2\.1\.1 .*^Agents +3 active.*^Apps +2, all /ms))

const backup: Command = ({ time, countBackups, dcosctl }) => {
  const before = countBackups()
  return time([dcosctl, 'backup'], () => ({ 'new backups': [countBackups() - before, 1] }))
}

const list: Command = ({ time, dcosctl }) =>
  time([dcosctl, 'backup', 'list'], stdout => ({
    'backups listed': [stdout.match(/^\S+Z-0000 /gm)?.length, manyBackupsCount],
  }))

const reason = labUnavailable() ?? missing({})
if (reason) log({ bench, skipped: reason })
else
  await withDesk({ masters: 3, agents: 3 }, async desk => {
    await measure(5, { check: () => check(desk), status: () => status(desk) })
    await slowLogins(desk)
    await deadAgent(desk)
    await manyBackups(desk)
    await betweenMasters(desk)
  })

/** Prints and returns the median seconds of each. */
async function measure(rounds: number, commands: Record<string, () => Promise<Cost>>): Promise<readonly number[]> {
  return [...(await inTurn(rounds, commands))].map(([name, costs]) => {
    const { wallSeconds } = medianCost(costs)
    figure(bench, name, wallSeconds, 's')
    return wallSeconds
  })
}

async function deadAgent(desk: BenchDesk): Promise<void> {
  const backUp = async (cut: 'on' | 'off') => {
    await desk.lab.fault('cut', 'a1', cut)
    return backup(desk)
  }
  const [withDead = 0, usual = 0] = await measure(5, {
    'backup with a dead agent': () => backUp('on'),
    backup: () => backUp('off'),
  })
  atMost(bench, 'backup with a dead agent, as a share of the usual time', withDead / usual, 1.1)
  await desk.healthy()
}

async function slowLogins(desk: BenchDesk): Promise<void> {
  const { lab } = desk
  const everywhere = (script: string) =>
    Promise.all(lab.description.nodes.map(({ name }) => lab.node(name).exec(script)))
  await everywhere("sed -i '1i sleep 0.2' /home/core/.bashrc")
  await measure(5, { 'check with slow logins': () => check(desk), 'status with slow logins': () => status(desk) })
  await everywhere('sed -i 1d /home/core/.bashrc')
}

async function manyBackups(desk: BenchDesk): Promise<void> {
  const { bucket, endpoint, region } = desk.lab.description.s3 ?? {}
  desk.configure({ store: { s3: { bucket, endpoint, region, pathStyle: true } } })
  desk.run([process.execPath, join(import.meta.dirname, 'many-backups-once.ts'), String(manyBackupsCount)])
  await measure(3, { 'backup list of 600': () => list(desk) })
  desk.configure()
}

/** From Exhibitor's first answer that an upgraded master serves, to the start of the next master. */
async function betweenMasters({ lab, time, dcosctl }: BenchDesk): Promise<void> {
  const upgrade = ['sh', '-c', '"$0" upgrade --confirm lab --progress jsonl 2>&1', dcosctl]
  const { stdout } = await time(upgrade, () => proveUpgraded(lab))
  const waits = new Map<string, number>()
  let serving: number | undefined
  for (const line of stdout.split('\n').filter(each => each.startsWith('{'))) {
    const { event, part = '', verdict, at, node } = JSON.parse(line)
    if (event === 'gate-asked' && /^masters\/.*\/all-serving$/.test(part) && verdict.passed) serving ??= Date.parse(at)
    // After the last master, the turn is that of the second backup.
    const next = event === 'lane-started' ? node : part.startsWith('backup-2/') && 'the second backup'
    if (!next || serving === undefined) continue
    waits.set(next, (Date.parse(at) - serving) / 1000)
    serving = undefined
  }
  assertDone('the turns of the masters', { 'waits that were seen': [waits.size, 3] })
  for (const [next, seconds] of waits) atMost(bench, `seconds from "serving" to the turn of ${next}`, seconds, 15)
}
