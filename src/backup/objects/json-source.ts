// Backs up the state of Mesos, Marathon and Metronome as the JSON of their APIs.

import { z } from 'zod'
import { readJson, type Service } from '../../clients/http/service.ts'
import { appsAndPodsIn } from '../../clients/marathon/apps-in-groups.ts'
import { group, groupsPath } from '../../clients/marathon/groups.ts'
import { masterHealth } from '../../clients/mesos/master.ts'
import { jobs, jobsPath } from '../../clients/metronome/metronome.ts'
import { serviceOn, type World } from '../../cluster/context/world.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { leadingMaster } from '../../cluster/discovery/mesos-leader.ts'
import { leadingMetronome } from '../../cluster/discovery/metronome.ts'
import { NoLeader } from '../../cluster/discovery/outage.ts'
import { type Content, type ContentFields, content } from '../../store/content.ts'
import type { OpenSource } from './source.ts'

/**
 * Returns a source that stores an API response byte for byte.
 * @throws UnexpectedAnswer unless the status is 200 and the JSON matches `shape`
 */
const jsonFrom =
  <T>(
    which: 'mesos' | 'marathon' | 'metronome',
    path: string,
    shape: z.ZodType<T>,
    describe: (body: T) => ContentFields,
    confirm: (service: Service) => Promise<void> = async () => {},
  ): OpenSource =>
  async (world, { what }) => {
    // Look up the leader again, because it may have changed since planning. Other masters know less, or nothing.
    const from = await leaders[which](world)
    const service = serviceOn(world, from, which)
    const answer = await service.ask({ path, big: true })
    const said = content.parse({ kind: what, from, path, ...describe(readJson(service, path, answer, shape)) })
    await confirm(service)
    async function* plain() {
      yield answer.body
    }
    return { plain: plain(), content: () => said }
  }

const leaders = {
  mesos: leadingMaster,
  marathon: async (world: World) => (await leadingMarathon(world)).node,
  metronome: async (world: World) => (await leadingMetronome(world)).node,
}

/**
 * A master that stopped leading still answers with 200, but without agents (seen on Mesos 1.12).
 */
async function stillLeads(master: Service): Promise<void> {
  if ((await masterHealth(master)).standing === 'leading') return
  throw new NoLeader(`${master.says} stopped leading in the meantime`, 'find out more:  dcosctl check')
}

const registry = z
  .object({
    master: z.object({}).loose(),
    slaves: z
      .object({ slaves: z.array(z.unknown()).default([]) })
      .loose()
      .optional(),
  })
  .loose()
const state = z.object({ version: z.string(), slaves: z.array(z.unknown()), frameworks: z.array(z.unknown()) }).loose()
const flags = z.object({ flags: z.record(z.string(), z.string()) })
const roles = z.object({ roles: z.array(z.unknown()) })
const quota = z.object({ infos: z.array(z.unknown()).default([]) })
const weights = z.array(z.unknown())
const schedule = z.object({ windows: z.array(z.unknown()).default([]) })
const machines = z.array(z.unknown()).default([])
const status = z.object({ draining_machines: machines, down_machines: machines })
const overlay = z.object({ network: z.object({}).loose(), agents: z.array(z.unknown()).default([]) })
const info = z.object({ version: z.string() }).loose()

export const jsonSources = {
  /** A standby answers with 200 and `{}` here (apache/mesos), which the schema rejects. */
  'mesos-registry': jsonFrom('mesos', '/registrar(1)/registry', registry, ({ slaves }) => ({
    agents: slaves?.slaves.length ?? 0,
  })),
  'mesos-state': jsonFrom('mesos', '/state', state, ({ version, slaves, frameworks }) => ({
    version,
    agents: slaves.length,
    frameworks: frameworks.length,
  })),
  'mesos-flags': jsonFrom('mesos', '/flags', flags, body => ({ flags: Object.keys(body.flags).length })),
  'mesos-roles': jsonFrom('mesos', '/roles', roles, body => ({ roles: body.roles.length })),
  'mesos-quota': jsonFrom('mesos', '/quota', quota, ({ infos }) => ({ quotas: infos.length })),
  'mesos-weights': jsonFrom('mesos', '/weights', weights, body => ({ weights: body.length })),
  'mesos-maintenance-schedule': jsonFrom('mesos', '/maintenance/schedule', schedule, ({ windows }) => ({
    windows: windows.length,
  })),
  'mesos-maintenance-status': jsonFrom('mesos', '/maintenance/status', status, body => ({
    draining: body.draining_machines.length,
    down: body.down_machines.length,
  })),
  'overlay-state': jsonFrom(
    'mesos',
    '/overlay-master/state',
    overlay,
    ({ agents }) => ({ agents: agents.length }),
    stillLeads,
  ),
  'marathon-groups': jsonFrom('marathon', groupsPath, group, root => ({
    root: root.id,
    apps: appsAndPodsIn(root).filter(({ kind }) => kind === 'app').length,
  })),
  'marathon-info': jsonFrom('marathon', '/v2/info', info, ({ version }) => ({ version })),
  'metronome-jobs': jsonFrom('metronome', jobsPath, jobs, body => ({ jobs: body.length })),
} as const satisfies { readonly [K in Content['kind']]?: OpenSource }
