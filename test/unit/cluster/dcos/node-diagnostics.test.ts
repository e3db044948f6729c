// @module-tag slow
// The script that looks for causes on a node, run in a folder that stands for the node's disk.
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { diagnoseNodeServicesScript, parseNodeDiagnostics } from '../../../../src/cluster/dcos/node-diagnostics.ts'
import { scratch } from '../../../utils/scratch.ts'

function diagnose(files: Record<string, string>) {
  const root = scratch()
  const programs = { 'bin/systemctl': '#!/bin/sh\n', 'bin/journalctl': '#!/bin/sh\n' }
  for (const [path, text] of Object.entries({ ...programs, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text, { mode: 0o755 })
  }
  const script = diagnoseNodeServicesScript.replaceAll(/\/(etc\/(systemd|mesosphere)|var\/lib)/g, `${root}$&`)
  const env = { PATH: `${root}/bin:${process.env.PATH}` }
  return parseNodeDiagnostics(spawnSync('sh', ['-c', script], { env, encoding: 'utf8' }).stdout)
}

const master = { 'etc/mesosphere/roles/master': '' }
const log = 'var/lib/dcos/mesos/master/replicated_log'
const opened = { [`${log}/CURRENT`]: 'MANIFEST-000002\n', [`${log}/LOG`]: 'Delete type=3', [`${log}/000003.log`]: '' }

test.each([
  ['is missing', master, true],
  ['was only opened', { ...master, ...opened }, true],
  ['has a record', { ...master, ...opened, [`${log}/000003.log`]: 'x' }, undefined],
  ['was compacted', { ...master, ...opened, [`${log}/000005.ldb`]: 'x' }, undefined],
  ['would be that of an agent', {}, undefined],
])('a replicated log that %s', (_, files, isEmpty) => {
  expect(diagnose(files).hasEmptyReplicatedLog).toBe(isEmpty)
})
