// The unit of a stopped server shows whether its data is where others see it.

import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { readMemberZxidsFromDisk } from '../../../../src/cluster/discovery/zookeeper/zookeeper-on-disk.ts'
import { findPathBelowPrivateMount, showUnitMountsScript } from '../../../../src/cluster/ensemble/private-mounts.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

test.each([
  ['PrivateTmp=yes', '/tmp/zookeeper', true],
  ['PrivateTmp=yes', '/tmpfs/zookeeper', false],
  ['PrivateTmp=no', '/tmp/zookeeper', false],
  ['PrivateTmp=yes\nBindPaths=/tmp/zookeeper:/tmp/zookeeper:rbind', '/tmp/zookeeper', false],
  ['BindPaths=/a:/a:rbind -/srv/real:/var/lib:rbind', '/var/lib/zookeeper', true],
  ['BindPaths=', '/var/lib/zookeeper', false],
])('with %j, %s is private: %s', (properties, path, isPrivate) => {
  expect(findPathBelowPrivateMount(`${properties}\npath=/data\npath=${path}\n`)).toBe(isPrivate ? 1 : -1)
})

test('the files beside a private mount are not taken for those of a stopped server', async () => {
  const { ctx, member, logIn } = fakeEnsemble(1)
  Object.assign(member(1), { process: undefined, unitProperties: 'BindPaths=/srv/real:/data:rbind' })
  await logIn()

  expect(await readMemberZxidsFromDisk(ctx)).toEqual([{ name: 'zk1', why: expect.stringContaining('private mounts') }])
})

test.each([
  ['a link to the same folder', 'data', -1],
  ['another folder over a link', 'other', 0],
])('links are followed in the mounts of a unit: %s', (_, source, position) => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-mounts-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(join(folder, 'data'))
  symlinkSync('data', join(folder, 'link'))
  const properties = `BindPaths=-${folder}/${source}:${folder}/link:rbind`
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\necho ${properties}\n`, { mode: 0o755 })

  const script = withVariables(showUnitMountsScript, { unit: 'zookeeper.service' })
  const output = execFileSync('sh', ['-c', script, 'sh', `${folder}/data/zk`], {
    env: { PATH: `${folder}:${process.env.PATH}` },
  })

  expect(findPathBelowPrivateMount(String(output))).toBe(position)
  expect(String(output)).toContain(`real ${folder}/link=${folder}/data`)
})
