// What commands say about backups is true, fits into 80 columns, and leads to a backup that restores.
// @module-tag heavy
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { copyMissingBackups } from '../../../../src/backup/copy/copy.ts'
import { getEnsembleStatus } from '../../../../src/health/status/ensemble-status.ts'
import { buildEnsembleStatusLayout } from '../../../../src/health/status/layout.ts'
import { formatStatusLayout } from '../../../../src/health/status/page.ts'
import { nameOn, site, takeAway, unmount } from './nights.ts'

const flat = (text: string) => text.replaceAll(/\s+/g, ' ')
const apps = 'marathon/groups.json.zst'
const pathOf = (store: string, day: number, name = '') => join(store, 'lab', nameOn(day), name)
const flip = (path: string) => writeFileSync(path, readFileSync(path).reverse())

async function afterNights(days: readonly number[], options: Parameters<typeof site>[0] = {}) {
  const all = site(options)
  for (const day of days) await all.night(day)
  return all
}

describe('the restore of a damaged backup', () => {
  const restore = `restore ${nameOn(21)} --only marathon --plan`

  test('names another store that has it intact, from either store', async () => {
    const { main, offsite, type } = await afterNights([20, 21])
    rmSync(pathOf(main, 21, apps))
    rmSync(pathOf(offsite, 20, apps))

    expect(type(restore).stderr).toContain('use another store: add  --store offsite')
    expect(type(`restore ${nameOn(20)} --only marathon --plan --store offsite`).stderr).toContain('--store main')
  })

  test.each<[string, (offsite: string) => unknown]>([
    ['lacks it', offsite => rmSync(pathOf(offsite, 21), { recursive: true })],
    ['has lost the same object', offsite => rmSync(pathOf(offsite, 21, apps))],
    ['has changed bytes in it', offsite => flip(pathOf(offsite, 21, apps))],
    ["can't be read", takeAway],
  ])('does not name a store that %s', async (_, spoil) => {
    const { main, offsite, type } = await afterNights([20, 21])
    rmSync(pathOf(main, 21, apps))
    spoil(offsite)

    const { stderr } = type(restore)

    expect(stderr).toContain(`dcosctl restore ${nameOn(20)} --only marathon`)
    expect(stderr).not.toMatch(/add +--store offsite|restore --store offsite/)
  })

  test('names a newer backup that only the other store has', async () => {
    const { main, offsite, type } = await afterNights([20, 21])
    rmSync(pathOf(main, 20), { recursive: true })
    for (const store of [main, offsite]) rmSync(pathOf(store, 21, apps))

    const { stderr } = type(restore)

    expect(stderr).toContain(`dcosctl restore --store offsite ${nameOn(20)} --only marathon`)
    expect(stderr).not.toContain('there is no other')
  })

  test.each(['SHA256SUMS', 'mesos/state.json.zst'])('names a backup that has only lost %s', async lost => {
    const { main, type } = await afterNights([20, 21], { hasCopy: false })
    rmSync(pathOf(main, 20, lost))
    type(`backup verify ${nameOn(20)} --level stored`)
    rmSync(pathOf(main, 21, apps))

    expect(type(restore).stderr).toContain(`dcosctl restore ${nameOn(20)} --only marathon`)
  })
})

test('the commands that `backup show` names read the store that it was given', async () => {
  const { type } = await afterNights([20])

  const commands = type('backup show --store offsite').stdout.match(/dcosctl (restore|recover|backup extract) .*/g)

  expect(commands).toContainEqual(expect.stringContaining('--only marathon'))
  expect(commands?.filter(command => !command.includes(' --store offsite '))).toEqual([])
})

test.each(['show', 'extract --to out', 'sign --reason mine', 'remove --reason old'])(
  'for a name that is not in its store, `backup %s` advises to list that store',
  async command => {
    const { type } = await afterNights([20])

    const { stderr } = type(`backup ${command} 2000-01-01T000000Z-0000 --store offsite`)

    expect(stderr).toContain('dcosctl backup list --store offsite')
  },
)

test('without a name, `backup sign` advises to list the store that it was given', async () => {
  const { type } = await afterNights([20])

  expect(type('backup sign --reason mine --store offsite').stderr).toContain('dcosctl backup list --store offsite')
})

test('a lost SHA256SUMS is told from damaged data, and said once', async () => {
  const { main, type } = await afterNights([20], { hasCopy: false })
  rmSync(pathOf(main, 20, 'SHA256SUMS'))
  type('backup verify --level stored')

  const [list, show] = [flat(type('backup list').stdout), flat(type('backup show').stdout)]

  expect(list).not.toContain('DAMAGED')
  for (const text of [list, show]) expect(text).toContain('It can be restored, but does not count as a good backup')
  expect(show.split('SHA256SUMS: missing')).toHaveLength(2)
  expect(flat(type('status').stdout)).not.toMatch(/not usable/i)
})

describe('`backup remove --confirm` warns', () => {
  const remove = (day: number) => `backup remove ${nameOn(day)} --reason test --confirm lab`

  test('of the newest and of the only good backup, and of no other', async () => {
    const { type } = await afterNights([20, 21, 22], { hasCopy: false })

    expect(type(remove(20)).stderr).not.toContain('Warning')
    expect(flat(type(remove(22)).stderr)).toContain(`Warning: ${nameOn(22)} is the NEWEST good backup`)
    expect(flat(type(remove(21)).stderr)).toContain(`Warning: ${nameOn(21)} is the ONLY good backup`)
  })

  test('of a damaged one, if nothing else restores what it does', async () => {
    const { main, type } = await afterNights([20], { hasCopy: false })
    rmSync(pathOf(main, 20, 'mesos/state.json.zst'))

    expect(flat(type(remove(20)).stderr)).toMatch(/LAST WAY BACK.* restores Marathon apps/)
  })
})

test.each([
  ['gone', takeAway],
  ['emptied', unmount],
])('with the main store %s, status names the backup that `latest` names', async (_, spoil) => {
  const { main, type, ctx } = await afterNights([20])
  spoil(main)
  const named = new RegExp(`Backup ${nameOn(20)}, [^,]* old, in store offsite`)

  expect(flat(type('status').stdout)).toMatch(named)
  expect(flat(formatStatusLayout(buildEnsembleStatusLayout(await getEnsembleStatus(ctx), new Date())))).toMatch(named)
})

test('`copy` says that the store it fills had lost a backup, but does not ask to fill it', async () => {
  const { offsite, ctx } = await afterNights([20])
  unmount(offsite)

  for (const plan of [true, false]) {
    const text = flat((await copyMissingBackups(ctx, { plan, quiet: false })).text)

    expect(text).toMatch(/Is it mounted\?.*findmnt.* to offsite\./)
    expect(text).not.toMatch(/fill it again|backup remove/)
  }
})

test('only a command to copy is longer than 80 columns, and each has a line of its own', async () => {
  const { main, type } = await afterNights([19, 20, 21, 22, 23], { more: { retention: { keep: { last: 1 } } } })
  rmSync(pathOf(main, 19, 'manifest.json.sig'))
  flip(pathOf(main, 20, 'manifest.json'))
  flip(pathOf(main, 23, apps))
  mkdirSync(pathOf(main, 18))
  writeFileSync(pathOf(main, 18, 'part'), 'x')
  const before = ['backup verify --level stored --store main', 'backup list', 'backup show', 'backup prune --plan']
  const outputs = [...before, 'backup copy --plan'].map(type)
  const putBack = takeAway(main)
  outputs.push(type('backup show'), type('status'))
  putBack()
  unmount(main)
  outputs.push(type('check backup-present'))

  const points = outputs.flatMap(({ stderr }) => stderr.split('\n'))
  expect(points.filter(line => line.split(':  ').length > 2)).toEqual([])
  // A path can't be wrapped, and errors are only on a terminal.
  const lines = outputs.flatMap(({ stdout, stderr }) =>
    `${stdout}\n${stderr.replace(/^Error: .*/ms, '')}`.replaceAll(dirname(main), '').split('\n'),
  )

  expect(lines.filter(line => line.length > 80 && !/^ +(dcosctl|findmnt) [^;]*$/.test(line))).toEqual([])
  expect(
    lines.filter(line => /dcosctl (backup( remove| sign)?)?$/.test(line) && !/ {2}dcosctl backup$/.test(line)),
  ).toEqual([])
})
