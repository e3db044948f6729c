// An ensemble whose members change while a client counts its writes.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { parseMembers } from '../../../src/cluster/config/edit-members.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { credentials } from '../../lab/load/record.ts'
import { openSite } from './ensemble-site.ts'
import { expectExit } from './maintenance.ts'
import { drive } from './run-story.ts'

/** Lets the operator's login use reconfig. */
export const superUserSetting = `DigestAuthenticationProvider.superDigest=load:${createHash('sha1').update(credentials).digest('base64')}`

export type MembershipScene = Awaited<ReturnType<typeof openMembershipScene>>

/** The client runs on the last host, and knows all hosts. */
export async function openMembershipScene(hostCount: number, members: string, layout: LayoutOptions) {
  const site = await openSite(hostCount, { withinSeconds: 45 })
  const { lab } = site
  const names = members.split(' ')
  const first = await startEnsemble(lab, names, layout)
  const ensemble = new Ensemble(
    lab,
    lab.description.nodes.map(({ name }) => name),
    first.layout,
  )
  const [operator, counter] = await Promise.all([
    site.operatorFor('zk1'),
    startCounter(ensemble, `zk${hostCount}`, names),
  ])
  /** `@zk4` is that host's address. */
  const toArguments = (line: string, ...more: readonly string[]) => [
    ...line.replaceAll(/\B@(\w+)/g, (_, name) => lab.node(name).address).split(' '),
    ...more,
    ...(/^node .*(?<!--plan)$/.test(line) ? ['--reason', 'a test', '--confirm', 'lab'] : []),
  ]
  const type = (exit: number, line: string, ...more: readonly string[]) =>
    expectExit(operator, exit, toArguments(line, ...more))

  return {
    ...site,
    first,
    ensemble,
    operator,
    type,
    drive: (line: string) => drive(operator, toArguments(line)),

    /** Kills dcosctl once in each step, in turn at its start and when its script runs. Returns those steps. */
    async killAtEachStep(line: string): Promise<readonly string[]> {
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
        expect(exit, typed.output.slice(-3000)).toBe(0)
        return steps
      }
    },

    /** These serve every acknowledged write, the cluster file has just them, and a nightly backup is silent. */
    async expectMembers(wanted: string) {
      const report = await counter.report(wanted.split(' '))
      expect(report.lost).toEqual([])
      const listed = parseMembers(readFileSync(operator.configPath, 'utf8')).map(({ name }) => name)
      expect(listed.toSorted().join(' ')).toBe(wanted)
      expect(await type(0, 'backup')).toBe('')
      return report
    },

    async findLeader(among: string): Promise<string> {
      for (const name of among.split(' ')) if ((await ensemble.modeOf(name)) === 'leader') return name
      throw new Error(`none of ${among} leads`)
    },
  }
}
