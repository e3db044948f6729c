// The commands as they are typed, on stores that 0.4.0 wrote. Its masters refuse connections.
// @module-tag heavy

import { execFileSync, spawnSync } from 'node:child_process'
import { globSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { zstdDecompressSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready } from '../../../utils/signing.ts'

function unpack(name: string) {
  const folder = scratch()
  const input = zstdDecompressSync(readFileSync(join(import.meta.dirname, `../../../fixtures/stores/${name}.tar.zst`)))
  execFileSync('tar', ['-x', '--no-same-owner', '-C', folder], { input })
  const config = join(folder, 'dcosctl.yaml')
  writeFileSync(config, readFileSync(config, 'utf8').replaceAll('HERE', folder))
  hasKeyAlready(join(folder, 'state'))
  const dcosctl = (...args: readonly string[]) =>
    spawnSync(launcher, [...args, '--config', config], {
      env: { PATH: process.env.PATH, HOME: folder, XDG_STATE_HOME: join(folder, 'state') },
      encoding: 'utf8',
    })
  return {
    dcosctl,
    json: (...args: readonly string[]) => JSON.parse(dcosctl(...args, '--json').stdout),
    archivesOf: (suffixes: string) => globSync(join(folder, `main/lab/*${suffixes}/zookeeper/*`)),
    left: () => readdirSync(join(folder, 'main/lab')).flatMap(backup => /-(\w{4})$/.exec(backup)?.[1] ?? []),
  }
}

test.each([
  ['paused-upgrade', '743b', 'the way back from an upgrade'],
  ['way-api', '4e11', 'newest that restores ZooKeeper as a whole'],
  ['marathon-down', '936e', 'which is much smaller'],
])('%s: prune keeps %s, and says why', (name, suffix, reason) => {
  const { decisions } = unpack(name).json('backup', 'prune', '--plan')

  expect(decisions).toContainEqual({
    backup: expect.stringContaining(suffix),
    isKept: true,
    reason: expect.stringContaining(reason),
  })
})

test('a loss that an older release has backed up raises no alarm', () => {
  const { stdout } = unpack('marathon-down').dcosctl('check', 'backup-shrunk', '--json')

  expect(JSON.parse(stdout).checks).toMatchObject([{ healthy: true }])
})

test('without their ZooKeeper archives, every command names what is lost', () => {
  const { dcosctl, json, archivesOf } = unpack('three-good')
  for (const path of archivesOf('')) rmSync(path)
  const missing = 'zookeeper/files.tar.zst.age is missing'

  expect(dcosctl('check', 'backup-intact', '--json')).toMatchObject({
    status: 3,
    stdout: expect.stringContaining(missing),
  })
  expect(dcosctl('check', 'backup-fresh', '--json').stdout).toContain('no backup that counts')
  const { stdout } = dcosctl('backup', 'show')
  expect(stdout).toContain(missing)
  expect(stdout).not.toContain('Everything')
  const { damaged, restorable } = json('backup', 'list')
  expect(damaged).toMatchObject([{ why: missing }, { why: missing }, { why: missing }])
  expect(restorable[2].restores[0]).toMatchObject({ what: 'zookeeper', can: 'no' })
  expect(dcosctl('restore', 'latest', '--only', 'zookeeper', '--plan', '--json')).toMatchObject({
    status: 10,
    stdout: expect.stringContaining(missing),
  })
})

test('backups that were cut short are named as damaged, and the intact one stays', () => {
  const { dcosctl, archivesOf, left } = unpack('three-good')
  for (const path of archivesOf('{4d7c,4e11}')) truncateSync(path, 100)

  expect(dcosctl('backup', 'prune', '--plan').stdout.match(/(4d7c|4e11) is damaged/g)).toHaveLength(2)
  expect(dcosctl('backup', 'prune').status).toBe(0)
  expect(left()).toContain('4b09')
})

test('prune finds a changed byte in the newest backup, keeps an older one for it, and exits with 3', () => {
  const { dcosctl, archivesOf, left } = unpack('three-good')
  for (const path of archivesOf('4e11')) writeFileSync(path, readFileSync(path).fill('x', 300, 304))

  expect(dcosctl('backup', 'prune')).toMatchObject({ status: 3, stderr: expect.stringContaining('4e11 is damaged') })
  expect(left()).toHaveLength(3)
  expect(dcosctl('check', 'backup-intact').status).toBe(3)
})
