// An ensemble whose members change while a client counts its writes.

import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync } from 'node:fs'
import { expect, onTestFinished } from 'vitest'
import { parseMembers } from '../../../src/cluster/config/edit-members.ts'
import { listSteps } from '../../../src/plan/types.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { until } from '../../lab/deadline.ts'
import { Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { credentials } from '../../lab/load/record.ts'
import { openSite } from './ensemble-site.ts'
import { onNode } from './lab-cluster.ts'
import { expectExit } from './maintenance.ts'
import { drive, untilTold } from './run-story.ts'

/** Lets the operator's login use reconfig. */
export const superUserSetting = `DigestAuthenticationProvider.superDigest=load:${createHash('sha1').update(credentials).digest('base64')}`

/** The three ways in which members change. */
export const membershipLayouts = {
  '3.4 static': { version: '3.4.14' },
  '3.9 static': {},
  '3.9 dynamic': { dynamic: true, settings: [superUserSetting] },
} satisfies Record<string, LayoutOptions>

export const disturbances = ['undisturbed', 'killed at each step', 'powered off in the middle'] as const
export type Disturbance = (typeof disturbances)[number]

const listChangingActions = ['set-server-list', 'reconfig', 'retire-server']

export type MembershipScene = Awaited<ReturnType<typeof openMembershipScene>>

/** The client runs on the last host, and knows all hosts. Without `unshare` a host gets no trial start, which other files test. */
export async function openMembershipScene(
  hostCount: number,
  members: string,
  layout: LayoutOptions,
  { hasTrials = false } = {},
) {
  const site = await openSite(hostCount, { withinSeconds: 45 })
  const { lab } = site
  if (!hasTrials) await Promise.all(lab.description.nodes.map(({ name }) => onNode(lab, name, 'rm /usr/bin/unshare')))
  const names = members.split(' ')
  const first = await startEnsemble(lab, names, layout)
  const ensemble = new Ensemble(
    lab,
    lab.description.nodes.map(({ name }) => name),
    first.layout,
  )
  const counterHost = `zk${hostCount}`
  const [operator, counter] = await Promise.all([site.operatorFor('zk1'), startCounter(ensemble, counterHost, names)])
  if (!hasTrials) appendFileSync(operator.configPath, '\nupgrade: { trialStart: if-possible }\n')
  /** `@zk4` is that host's address. */
  const toArguments = (line: string, ...more: readonly string[]) => [
    ...line.replaceAll(/\B@(\w+)/g, (_, name) => lab.node(name).address).split(' '),
    ...more,
    ...(/^node .*(?<!--plan)$/.test(line) ? ['--reason', 'a test', '--confirm', 'lab'] : []),
  ]
  const type = (exit: number, line: string, ...more: readonly string[]) =>
    expectExit(operator, exit, toArguments(line, ...more))

  const listMembers = () => parseMembers(readFileSync(operator.configPath, 'utf8')).map(({ name }) => name)

  /** An election between two lists pauses a run. This shows whether a restart caused it. */
  async function describeElections(): Promise<string> {
    const script = "journalctl -u zookeeper | grep -E 'systemd.*(Started|Stopping)|following the leader' | tail -n 6"
    const results = await Promise.all(lab.description.nodes.map(({ name }) => lab.node(name).exec(script)))
    return results.map(({ stdout }) => stdout).join('')
  }

  /** Kills dcosctl once in each step, in turn at its start and when its script runs. */
  async function killAtEachStep(line: string): Promise<void> {
    const steps: string[] = []
    for (let args = toArguments(line); ; args = ['run', 'resume']) {
      const typed = drive(operator, args)
      const watcher = setInterval(() => {
        const starts = [...typed.output.matchAll(/"step-started".*?"part":"([^"]+)"/g)]
        const start = starts.find(([, part = '']) => !steps.includes(part))
        if (
          !start ||
          (steps.length % 2 === 1 && !/script is running|step-finished/.test(typed.output.slice(start.index)))
        )
          return
        steps.push(start[1] ?? '')
        clearInterval(watcher)
        typed.kill('SIGKILL')
      }, 5)
      const killCount = steps.length
      const { exit } = await typed.ended.finally(() => clearInterval(watcher))
      if (steps.length > killCount) continue
      expect(exit, `${typed.output.slice(-3000)}\n${exit === 0 ? '' : await describeElections()}`).toBe(0)
      return expect(steps.length).toBeGreaterThan(3)
    }
  }

  /** The leader if it may lose its power, or else a follower. */
  async function chooseVictim(spared: readonly string[]): Promise<string | undefined> {
    const candidates = listMembers().filter(name => ![...spared, counterHost].includes(name))
    // A dead member can't be asked.
    const modes = await Promise.all(candidates.map(name => ensemble.modeOf(name).catch(() => undefined)))
    return candidates[modes.indexOf('leader')] ?? candidates[modes.indexOf('follower')]
  }

  /** Cuts a voter's power after a third of the steps that change a list, which is inside a move. Once the run has paused, the voter returns. */
  async function powerOffInTheMiddle(line: string, spared: readonly string[]): Promise<string> {
    const { stdout } = await operator.dcosctl(toArguments(`${line} --json --plan`))
    const steps = listSteps(JSON.parse(stdout)).filter(({ action }) => listChangingActions.includes(action.type))
    const finished = new Set<string>()
    const isMiddle = ({ part }: { part: string }) =>
      steps.some(({ id }) => id === part) && finished.add(part).size >= Math.floor(steps.length / 3)
    const typed = drive(operator, toArguments(line))
    await untilTold(typed, 'step-finished', isMiddle, 600)
    const victim = lab.node(await until('a voter serves', 60, () => chooseVictim(spared), 100))
    await victim.powerCut()
    // The last is a lost lock, where the victim was the only host that had it.
    expect((await typed.ended).exit, typed.output.slice(-2000)).toBeOneOf([20, 21, 24])
    console.log(`${victim.name} is off after ${[...finished].at(-1)}`)
    await bootAndResume(victim.name)
    return victim.name
  }

  async function bootAndResume(name: string): Promise<void> {
    await lab.node(name).boot()
    let override: readonly string[] = []
    for (let triesLeft = 3; ; triesLeft--) {
      const { exit, stderr } = await operator.dcosctl(['run', 'resume', ...override], { timeout: 900 })
      if (exit !== 20 || triesLeft === 0) return expect(exit, stderr).toBe(0)
      // With half of the voters on each list, an election leaves the others outside.
      const [, gate] = /accept seconds of outage.*?--override (\S+)/s.exec(stderr) ?? []
      // A server that the others don't list looks for a leader only once a minute, which is longer than a gate waits here.
      if (!gate) expect(stderr).toContain('agrees with no other on a leader')
      override = gate ? ['--override', gate, '--reason', 'test'] : []
    }
  }

  return {
    ...site,
    first,
    ensemble,
    operator,
    type,
    bootAndResume,
    drive: (line: string) => drive(operator, toArguments(line)),

    /** Takes a change to its end. `spared` hosts keep their power. Returns those that lost it. */
    async change(line: string, disturbance: Disturbance, spared: readonly string[] = []): Promise<readonly string[]> {
      if (disturbance === 'powered off in the middle') return [await powerOffInTheMiddle(line, spared)]
      await (disturbance === 'undisturbed' ? type(0, line) : killAtEachStep(line))
      return []
    },

    /** These serve every acknowledged write, the cluster file has just them, and a nightly backup is silent. */
    async expectMembers(wanted: string) {
      const report = await counter.report(wanted.split(' '))
      expect(report.lost).toEqual([])
      expect(listMembers().toSorted().join(' ')).toBe(wanted)
      expect(await type(0, 'backup')).toBe('')
      return report
    },

    /** Waits out an election. It does not wait for a member that is starting, since a run may restart the leader next. */
    findLeader(among: string): Promise<string> {
      const ask = async (name: string) => ((await ensemble.modeOf(name)) === 'leader' ? name : Promise.reject())
      return until(`one of ${among} leads`, 60, () => Promise.any(among.split(' ').map(ask)).catch(() => undefined))
    },
  }
}

/** Like `openMembershipScene`, for one test. */
export async function openSceneForTest(...args: Parameters<typeof openMembershipScene>): Promise<MembershipScene> {
  const scene = await openMembershipScene(...args)
  onTestFinished(() => scene.close())
  return scene
}

/** Cuts the power of a host once such a step has finished, and waits for the pause. */
export async function cutPowerDuring(
  scene: MembershipScene,
  line: string,
  step: RegExp,
  choose: () => Promise<string>,
) {
  const typed = scene.drive(line)
  await untilTold(typed, 'step-finished', ({ part }) => step.test(part), 600)
  const victim = await choose()
  await scene.lab.node(victim).powerCut()
  expect((await typed.ended).exit, typed.output.slice(-2000)).toBeOneOf([20, 21])
  return victim
}
