// What people wait for on 3 masters and 3 agents, beside releases 0.3.0 and 0.4.0 in the same run.
import { join } from 'node:path'
import { releasedDcosctl, releaseUnavailable } from '../compat/released-dcosctl.ts'
import { labUnavailable } from '../lab/lab.ts'
import { type BenchDesk, built, withDesk } from './bench-desk.ts'
import { inTurn } from './in-turn.ts'
import { type Cost, medianCost, missing } from './measure.ts'
import { atMost, figure, log } from './report.ts'

const bench = 'waiting'
const [release, lastRelease] = ['b3218cff', '335216ac']

const reason = labUnavailable() ?? releaseUnavailable(release) ?? releaseUnavailable(lastRelease) ?? missing({})
if (reason) log({ bench, skipped: reason })
else
  await withDesk({ masters: 3, agents: 3 }, async desk => {
    const before = built(releasedDcosctl(release), join(desk.folder, 'before'))
    await slowLogins(desk, before)
    const last = built(releasedDcosctl(lastRelease), join(desk.folder, 'last'))
    await compare('backup beside 0.4.0', 15, 1.1, both(desk, { '0.4.0': last }, 'backup'))
    await compare('status beside 0.4.0', 15, 1.1, both(desk, { '0.4.0': last }, 'status'))
    await deadAgent(desk)
    await manyBackups(desk, before, last)
    betweenMasters(desk)
  })

/** The time of the first as a share of the second's. */
async function compare(name: string, rounds: number, wanted: number, two: Record<string, () => Cost | Promise<Cost>>) {
  const [own = 0, other = 0] = [...(await inTurn(rounds, two))].map(([which, costs]) => {
    const { wallSeconds } = medianCost(costs)
    figure(bench, `${name}, ${which}`, wallSeconds, 's')
    return wallSeconds
  })
  atMost(bench, name, own / other, wanted)
}

function both({ time, dcosctl }: BenchDesk, other: Record<string, string>, ...args: readonly string[]) {
  const programs = Object.entries({ today: dcosctl, ...other })
  return Object.fromEntries(programs.map(([name, program]) => [name, () => time([program, ...args])]))
}

async function deadAgent({ lab, time, dcosctl, healthy }: BenchDesk): Promise<void> {
  const backUp = async (state: 'on' | 'off') => {
    await lab.fault('cut', 'a1', state)
    return time([dcosctl, 'backup'])
  }
  await compare('backup', 5, 1.1, { 'one agent dead': () => backUp('on'), 'all agents alive': () => backUp('off') })
  await healthy()
}

async function slowLogins(desk: BenchDesk, before: string): Promise<void> {
  const { lab } = desk
  const everywhere = (script: string) =>
    Promise.all(lab.description.nodes.map(({ name }) => lab.node(name).exec(script)))
  // 0.3.0 refuses nodes that have the role files of a cloud template.
  await everywhere('find /etc/mesosphere/roles -type f ! -name master ! -name "slave*" -delete')
  await everywhere("sed -i '1i sleep 0.2' /home/core/.bashrc")
  await compare('check with slow logins', 7, 0.6, both(desk, { '0.3.0': before }, 'check'))
  await compare('status with slow logins', 15, 0.85, both(desk, { '0.3.0': before }, 'status'))
  await everywhere('sed -i 1d /home/core/.bashrc')
}

async function manyBackups(desk: BenchDesk, before: string, last: string): Promise<void> {
  const { bucket, endpoint, region } = desk.lab.description.s3 ?? {}
  desk.configure({ store: { s3: { bucket, endpoint, region, pathStyle: true } } })
  desk.time([process.execPath, join(import.meta.dirname, 'many-backups-once.ts'), '600'])
  await compare('backup list of 600', 3, 0.5, both(desk, { '0.3.0': before }, 'backup', 'list'))
  await compare('backup list of 600 beside 0.4.0', 11, 1.1, both(desk, { '0.4.0': last }, 'backup', 'list'))
  desk.configure()
}

/** From Exhibitor's first answer that an upgraded master serves, to the start of the next master. */
function betweenMasters({ time, dcosctl }: BenchDesk): void {
  const { stdout } = time(['sh', '-c', '"$0" upgrade --confirm lab --progress jsonl 2>&1', dcosctl])
  let serving: number | undefined
  for (const line of stdout.split('\n').filter(each => each.startsWith('{'))) {
    const { event, part = '', verdict, at, node } = JSON.parse(line)
    if (event === 'gate-asked' && /^masters\/.*\/all-serving$/.test(part) && verdict.well) serving ??= Date.parse(at)
    // After the last master, the turn is that of the second backup.
    const next = event === 'lane-started' ? node : part.startsWith('backup-2/') && 'the second backup'
    if (!next || serving === undefined) continue
    atMost(bench, `seconds from "serving" to the turn of ${next}`, (Date.parse(at) - serving) / 1000, 15)
    serving = undefined
  }
}
