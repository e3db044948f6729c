// An app is not moved away from the data in its host folder unless the operator accepts that.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { findDataLeftBehind, readFileSystemsScript } from '../../../../src/operations/apps/left-data.ts'
import { applyConsent, listMissingAcceptances } from '../../../../src/plan/consent.ts'
import type { JsonObject } from '../../../lab/services/json.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { BalancedCluster, web } from './side-by-side/balanced-cluster.ts'

/** By agent and folder. An agent without an entry does not answer. */
type FileSystems = Readonly<Record<string, Readonly<Record<string, string>>>>

function withFileSystems(ctx: ClusterContext, fileSystems: FileSystems): ClusterContext {
  const host: ClusterContext['hosts']['host'] = async name => {
    const original = await ctx.hosts.host(name)
    return {
      ...original,
      run: async (script, options) => {
        if (script !== readFileSystemsScript) return original.run(script, options)
        const types = fileSystems[name]
        if (!types) throw new Error(`${name} does not answer`)
        const lines = (options.args ?? []).map((folder, index) => `${index}=${types[folder] ?? ''}\n`)
        return { exit: 0, stdout: lines.join(''), stderr: '' }
      },
    }
  }
  return { ...ctx, hosts: { ...ctx.hosts, host } }
}

const writingTo = (...folders: readonly string[]): JsonObject => ({
  container: { type: 'MESOS', volumes: folders.map(hostPath => ({ hostPath, containerPath: hostPath, mode: 'RW' })) },
})

describe('the data that an app leaves behind', () => {
  async function find(definition: JsonObject, fileSystems: FileSystems = {}, file = {}, kind: 'app' | 'pod' = 'app') {
    const ctx = withFileSystems(fakeContext({ file }).ctx, fileSystems)
    const service = { name: '/pg', kind, definition: { id: '/pg', ...definition } }
    return (await findDataLeftBehind(ctx, [{ service, nodes: ['a1', 'a2', 'a1'] }])).get('/pg')
  }

  test('is named with the agents that have it on a local disk', async () => {
    const fileSystems = { a1: { '/srv/pg': 'xfs' }, a2: { '/srv/pg': 'nfs4' } }

    expect(await find(writingTo('/srv/pg'), fileSystems)).toEqual({ folder: '/srv/pg', nodes: ['a1'] })
  })

  test('is none on a network file system', async () => {
    const fileSystems = { a1: { '/srv/pg': 'fuse.glusterfs' }, a2: { '/srv/pg': 'nfs' } }

    expect(await find(writingTo('/srv/pg'), fileSystems)).toBeUndefined()
  })

  test('counts as local if the agent does not answer, or does not know', async () => {
    expect(await find(writingTo('/srv/pg'), { a2: {} })).toEqual({ folder: '/srv/pg', nodes: ['a1', 'a2'] })
  })

  test('is found behind a folder that is shared or exempt', async () => {
    const shared = { '/mnt/share': 'nfs' }
    const file = { apps: { ignoredHostFolders: ['/srv/pg/'] } }
    const definition = writingTo('/mnt/share', '/srv/pg', '/srv/pg/wal', '/srv/pg2')

    expect((await find(definition, { a1: shared, a2: shared }, file))?.folder).toBe('/srv/pg2')
  })

  test('is none if the app is tied to its agents', async () => {
    const constraints = [['hostname', 'LIKE', '127.0.0.21|127.0.0.22']]

    expect(await find({ ...writingTo('/srv/pg'), instances: 2, constraints })).toBeUndefined()
    expect(await find({ ...writingTo('/srv/pg'), instances: 1, constraints })).toBeDefined()
  })

  test('is found although the app has as many instances as there are agents, since nothing ties it to them', async () => {
    expect(await find({ ...writingTo('/srv/pg'), instances: 3 })).toBeDefined()
  })

  test('is found in a pod', async () => {
    const pod = { volumes: [{ name: 'v', host: '/srv/pg' }], containers: [{ volumeMounts: [{ name: 'v' }] }] }

    expect((await find(pod, {}, {}, 'pod'))?.folder).toBe('/srv/pg')
  })

  test('the script names the file system of each folder, and none for one that is missing', () => {
    const output = execFileSync('sh', ['-c', readFileSystemsScript, 'sh', '/proc/sys', join(scratch(), 'a b')])

    expect(String(output)).toBe('0=proc\n1=\n')
  })
})

describe('a deployment of an app with a host folder', () => {
  async function plan(strategy: 'rolling' | 'blue-green', live: JsonObject, next: JsonObject, type = 'ext4') {
    const cluster = new BalancedCluster([web(live)])
    const file = join(scratch(), 'web.json')
    await writeFile(file, JSON.stringify(web({ ...next, cmd: 'serve 2' })))
    return planAppsApply(withFileSystems(cluster.ctx, { a1: { '/srv/uploads': type } }), [file], { strategy })
  }
  const uploads = writingTo('/srv/uploads')

  test('needs leave-data:NAME if it is blue-green, and the plan names the folder', async () => {
    const blueGreen = await plan('blue-green', uploads, uploads)

    expect(noteTexts(blueGreen)).toContain(
      '/shop/web keeps data in /srv/uploads on a1. On another agent, it starts without that data.',
    )
    expect(() => applyConsent(blueGreen, {}, 'ann')).toThrow('/srv/uploads')
    const accepted = applyConsent(blueGreen, { accept: ['leave-data:/shop/web'], reason: 'copied' }, 'ann')
    expect(listMissingAcceptances(accepted)).toEqual([])
  })

  test('needs nothing if the folder is shared or new, or if the new version is tied to its agent', async () => {
    const tied = { ...uploads, constraints: [['hostname', 'CLUSTER', '127.0.0.21']] }

    expect(listMissingAcceptances(await plan('blue-green', uploads, uploads, 'nfs'))).toEqual([])
    expect(listMissingAcceptances(await plan('blue-green', {}, uploads))).toEqual([])
    expect(listMissingAcceptances(await plan('blue-green', uploads, tied))).toEqual([])
    expect(listMissingAcceptances(await plan('rolling', uploads, uploads))).toEqual([])
  })
})
