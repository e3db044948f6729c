// What a restore of Marathon or Metronome plans: a backup compared with fakes of them; and what it refuses.
import { describe, expect, test } from 'vitest'
import type { RestoreOptions } from '../../../../src/operations/restore/options.ts'
import { restorePlanners } from '../../../../src/operations/restore/plan-restore.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { fakeMarathon, fakeMetronome, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts } from '../../../utils/plan-notes.ts'
import { backupWith } from './restore-backup.ts'

const options = (more: Partial<RestoreOptions> = {}): RestoreOptions => ({
  scope: { kind: 'marathon', group: '/' },
  at: undefined,
  into: undefined,
  how: 'mirror',
  node: undefined,
  identity: undefined,
  accepted: [],
  ...more,
})

const app = (id: string, more: object = {}) => ({ id, cmd: 'sleep 1', instances: 1, ...more })
const groups = {
  id: '/',
  apps: [app('/top')],
  groups: [
    {
      id: '/shop',
      enforceRole: true,
      dependencies: [],
      apps: [
        app('/shop/web', { role: '*', env: { PASSWORD: 'hunter2' }, dependencies: ['/shop/db'] }),
        app('/shop/db'),
      ],
      pods: [{ id: '/shop/pod', spec: { id: '/shop/pod', containers: [] } }],
    },
  ],
}
const actionsOf = ({ stages }: DcosPlan) =>
  stages.flatMap(({ parts }) => parts.flatMap(part => (part.kind === 'step' ? [part.action] : [])))

async function setUp(objects: Readonly<Record<string, unknown>>, apps: Parameters<typeof fakeMarathon>[0] = []) {
  const { store, manifest } = await backupWith(objects)
  const metronome = fakeMetronome()
  const ctx = withServices(fakeContext({ store }).ctx, { 8080: fakeMarathon(apps), 9000: metronome })
  const plan = (more: Partial<RestoreOptions> = {}) => {
    const asked = options(more)
    return restorePlanners[asked.scope.kind](ctx, manifest, asked)
  }
  return { plan, metronome, manifest }
}

describe('Marathon', () => {
  test('is compared app by app; the plan pins the backup and the versions, and contains no definition', async () => {
    const { plan, manifest } = await setUp({ 'marathon/groups.json': groups }, [
      app('/shop/web', { env: { PASSWORD: 'swordfish' }, dependencies: ['/shop/db'], version: 'v1' }),
      app('/top', { version: 'v2' }),
      app('/new', { version: 'v3' }),
    ])

    const made = await plan()

    expect(actionsOf(made)).toMatchObject([
      { type: 'put-group', id: '/shop', enforceRole: true },
      { type: 'put-app', id: '/shop/db', was: null },
      { type: 'put-app', kind: 'pod', id: '/shop/pod', was: null },
      { type: 'put-app', id: '/shop/web', was: 'v1', source: { backup: manifest.backup } },
      { type: 'remove-app', id: '/new', was: 'v3' },
    ])
    expect(JSON.stringify(made)).not.toMatch(/hunter2|swordfish|sleep/)
    expect(noteTexts(made)).toContain('Will update: /shop/web: env; its task is replaced.')
  })

  test('only one group of it is looked at, where that is asked; its settings are restored, too', async () => {
    const { plan } = await setUp({ 'marathon/groups.json': groups }, [app('/new')])

    const made = await plan({ scope: { kind: 'marathon', group: '/shop' } })

    expect(actionsOf(made).map(action => ('id' in action ? action.id : ''))).toEqual([
      '/shop/db',
      '/shop/pod',
      '/shop/web',
      '/shop',
    ])
  })

  test('a group that the backup has not is refused, with those it has', async () => {
    const { plan } = await setUp({ 'marathon/groups.json': groups })

    await expect(plan({ scope: { kind: 'marathon', group: '/nope' } })).rejects.toMatchObject({
      code: 'REFUSED',
      next: ['groups in it:  /, /shop'],
    })
  })

  test('an app that is a pod now is refused', async () => {
    const { plan } = await setUp({ 'marathon/groups.json': groups }, [app('/shop/pod')])

    await expect(plan()).rejects.toThrow('/shop/pod should be a pod, but Marathon has an app with this id')
  })

  test('options that mean nothing for it are refused', async () => {
    const { plan } = await setUp({ 'marathon/groups.json': groups })

    await expect(plan({ into: '/x', node: 'm1' })).rejects.toMatchObject({ code: 'USAGE' })
  })
})

describe('Metronome', () => {
  const scope = { kind: 'metronome' } as const
  const job = (id: string, cmd: string) => ({ id, run: { cmd }, schedules: [{ id: 'nightly', cron: '15 2 * * *' }] })

  test('is compared job by job, and the plan tells no command', async () => {
    const { plan, metronome } = await setUp({ 'metronome/jobs.json': [job('a', 'secret-a'), job('b', 'secret-b')] })
    metronome.jobs.set('b', { spec: { id: 'b', run: { cmd: 'secret-c' } }, schedules: new Map() })
    metronome.jobs.set('c', { spec: { id: 'c', run: { cmd: 'secret-d' } }, schedules: new Map() })

    const made = await plan({ scope })

    expect(actionsOf(made)).toMatchObject([
      { type: 'put-job', id: 'a', was: [] },
      { type: 'put-job', id: 'b', was: [expect.stringMatching(/^[0-9a-f]{64}$/)] },
      { type: 'remove-job', id: 'c' },
    ])
    expect(noteTexts(made)).toContain('Will update: b (run.cmd, schedule nightly).')
    expect(JSON.stringify(made)).not.toContain('secret-')
  })

  test('creates jobs before those that depend on them, and deletes them after', async () => {
    const dependent = (id: string, ...ids: string[]) => ({
      ...job(id, 'x'),
      dependencies: ids.map(each => ({ id: each })),
    })
    const { plan, metronome } = await setUp({
      'metronome/jobs.json': [dependent('a', 'z'), dependent('m', 'a'), job('z', 'x')],
    })
    for (const { schedules: _, ...spec } of [dependent('new-1'), dependent('new-2', 'new-1')])
      metronome.jobs.set(spec.id, { spec, schedules: new Map() })

    const made = await plan({ scope })

    expect(actionsOf(made).map(action => 'id' in action && `${action.type} ${action.id}`)).toEqual([
      ...['put-job z', 'put-job a', 'put-job m'],
      ...['remove-job new-2', 'remove-job new-1'],
    ])
  })

  test('a backup without its jobs is refused, with why they are not in it', async () => {
    const { plan } = await setUp({ 'marathon/groups.json': groups })

    await expect(plan({ scope })).rejects.toThrow(
      /contains no metronome\/jobs.json \(not included: etcd: this cluster has none\)/,
    )
  })
})
