// @module-tag slow
// The scripts of a recovery, run in a folder that stands for a master's disk, with a systemctl that only takes notes.

import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import {
  buildHoldScript,
  buildPrepareFoldersScript,
  buildReleaseScript,
} from '../../../../src/operations/recover/node-steps.ts'
import { buildRestoreFileScript } from '../../../../src/operations/recover/restore-master-files.ts'
import { type HeldService, heldServices } from '../../../../src/plan/actions/recovery.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

const detectRecoveryHoldScript = `${readScript(import.meta, '../../../../src/cluster/dcos/scripts/node-state.sh')}sayRecoveryHold`

function master() {
  const root = scratch()
  chmodSync(root, 0o755)
  const write = (path: string, text: string, mode = 0o644) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text, { mode })
  }
  write(
    'bin/systemctl',
    `#!/bin/sh\necho "$*" >>${root}/calls\ncase $* in\n*User*) echo User= ;;\nshow*) if [ -e ${root}/"$4" ]; then echo ActiveState=active; else echo ActiveState=inactive; fi ;;\nesac\n`,
    0o755,
  )
  const run = (script: string, args: string[] = [], input = '') =>
    spawnSync('sh', ['-c', script.replaceAll(/\/(etc\/(systemd|mesosphere)|var\/lib)/g, `${root}$&`), 'sh', ...args], {
      env: { PATH: `${root}/bin:${process.env.PATH}` },
      encoding: 'utf8',
      input,
    })
  const hold = (hadClusterId: string | null, name = 'run-1') =>
    run(buildHoldScript({ type: 'hold-master', node: 'm1', hadClusterId }, 'ours', name))
  return { root, write, run, hold, read: (path: string) => readFileSync(join(root, path), 'utf8') }
}
const idFile = 'var/lib/dcos/cluster-id'
const marathonHold = 'etc/systemd/system/dcos-marathon.service.d/dcosctl-recover.conf'

test('a hold keeps each service stopped until it is released, and the master gets its id and role', () => {
  const { root, write, run, hold, read } = master()
  write(idFile, 'temporary\n')
  write('etc/systemd/system/dcos.target.wants/dcos-net.service', '')

  expect([hold('temporary').status, hold('temporary').status]).toEqual([0, 0])

  expect(read(marathonHold)).toContain(`ConditionPathExists=!${join(root, marathonHold)}`)
  expect(read('calls')).toMatch(/^daemon-reload\nstop .*dcos-exhibitor.*dcos-net/)
  expect([read(idFile), read(`${idFile}.before-run-1`), read('etc/mesosphere/roles/master')]).toEqual([
    'ours\n',
    'temporary\n',
    '',
  ])
  const release = (services: readonly HeldService[]) =>
    run(buildReleaseScript({ type: 'release-services', node: 'm1', services }))
  release(['zookeeper'])
  expect([existsSync(join(root, marathonHold)), run(detectRecoveryHoldScript).stdout]).toEqual([true, 'held=yes\n'])
  release(heldServices)
  expect(run(detectRecoveryHoldScript).stdout).toBe('')
})

test('a master that got its old disk back since the plan is left alone', () => {
  const { root, write, hold } = master()
  write(idFile, 'ours\n')

  expect(hold(null).stderr).toContain('was missing when the plan was made')
  expect(existsSync(join(root, 'calls'))).toBe(false)
})

test('a service that does not stop fails the step', () => {
  const { write, hold } = master()
  write('dcos-exhibitor.service', '')

  expect(hold(null)).toMatchObject({ status: 8, stderr: 'dcos-exhibitor.service does not stop\n' })
})

test('a database that starts empty is moved aside, but never while it runs', () => {
  const { root, write, run, read } = master()
  write('var/lib/dcos/cockroach/000001.sst', 'users')
  const prepare = () =>
    run(buildPrepareFoldersScript({ type: 'prepare-data-folders', node: 'm1', startsEmpty: ['iam', 'etcd'] }, 'run'))

  expect([prepare().status, prepare().status]).toEqual([0, 0])

  expect(readdirSync(join(root, 'var/lib/dcos/cockroach'))).toEqual(['.dcosctl-restore-run'])
  expect(read('var/lib/dcos/cockroach/.dcosctl-restore-run/old/000001.sst')).toBe('users')
  write('dcos-cockroach.service', '')
  expect(prepare().stderr).toContain('dcos-cockroach.service is not stopped')
})

test('a file that is put back keeps another one beside it, and one that arrives damaged changes nothing', () => {
  const { root, write, run, read } = master()
  const put = (input: string) =>
    run(buildRestoreFileScript(join(root, 'pki/key'), 0o600, Buffer.from('new')), [], input).status
  write('pki/key', 'old')

  run(buildRestoreFileScript(join(root, 'pki/key'), 0o600, Buffer.from('new'), true), [], 'new')
  expect([put('cut'), read('pki/key')]).toEqual([1, 'old'])
  expect([put('new'), put('new')]).toEqual([0, 0])

  expect(readdirSync(join(root, 'pki')).map(name => [name, read(`pki/${name}`)])).toEqual([
    ['key', 'new'],
    ['key.~1~', 'old'],
  ])
  expect(statSync(join(root, 'pki/key')).mode & 0o777).toBe(0o600)
})

test(
  "in a service's folder, a file is written as that service",
  unless(process.getuid?.() === 0 ? undefined : 'needs root'),
  () => {
    const { root, write, run } = master()
    write('marathon/other', '')
    chownSync(join(root, 'marathon'), 4321, 4321)

    run(buildRestoreFileScript(join(root, 'marathon/environment'), 0o644, Buffer.from('new')), [], 'new')

    expect(statSync(join(root, 'marathon/environment')).uid).toBe(4321)
  },
)

test("only its owner can read ZooKeeper's new folder", () => {
  const { root, run } = master()

  run(buildPrepareFoldersScript({ type: 'prepare-data-folders', node: 'm1', startsEmpty: [] }, 'run'))

  const modeOf = (path: string) => statSync(join(root, path)).mode & 0o777
  expect(['var/lib/dcos', 'var/lib/dcos/exhibitor/zookeeper'].map(modeOf)).toEqual([0o755, 0o700])
})
