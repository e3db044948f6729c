// The step of a rehearsal, in a real shell with the real curl, against a bootstrap host that is a folder.
// @module-tag slow
import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import {
  buildRehearsalScript,
  reconnectedMarkerFile,
} from '../../../../src/operations/upgrade/rehearsal/rehearse-node.ts'
import { sha256Hex } from '../../../../src/store/bytes.ts'
import { scratch } from '../../../utils/scratch.ts'

const mib = 1024 * 1024

/** The node has java already; the bootstrap host serves `served`, with sizes in bytes. */
function rehearse({
  served = { 'mesos--2': 2 * mib, 'etcd--2': mib } as Record<string, number>,
  freeKib = 1_000_000,
  pinned = undefined as string | undefined,
  more = '',
}) {
  const root = scratch()
  const put = (path: string, content: string | Buffer = '') => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content, { mode: 0o755 })
  }
  const text = `touch ${root}/ran\npkgpanda fetch --repository-url=file://${root}/serve/ java--1 mesos--2 etcd--2 >&3\n${more}`
  put('serve/upgrade.sh', text)
  for (const [id, size] of Object.entries(served))
    put(`serve/packages/${id.split('--')[0]}/${id}.tar.xz`, Buffer.alloc(size))
  put('mesosphere/packages/java--1/file')
  put('bin/df', `#!/bin/sh\necho head; echo disk 1 1 ${freeKib} 1% /`)
  const script = {
    url: `file://${root}/serve/upgrade.sh`,
    sha256: pinned ?? sha256Hex(text),
    from: '2.1.1',
    to: '2.2.1',
  }
  put('step/script', buildRehearsalScript(script, join(root, 'mesosphere/packages')))
  put(`step/${reconnectedMarkerFile}`)
  const { status, stdout } = spawnSync(
    'sh',
    ['-c', `sh ${root}/step/script 2>&1; code=$?; [ ! -e ${root}/ran ] || echo RAN; exit $code`],
    {
      env: { PATH: `${root}/bin:${process.env.PATH}` },
      encoding: 'utf8',
    },
  )
  return { exit: status, lines: stdout.replaceAll(root, '').trimEnd().split('\n') }
}

test('packages that the node has are not asked for, and the upgrade script is never run', () => {
  expect(rehearse({})).toEqual({ exit: 0, lines: ['its 2 new packages are served, and fit'] })
})

test('all problems are named at once', () => {
  expect(rehearse({ served: { 'mesos--2': 2 * mib }, freeKib: 1024, more: 'if then' })).toEqual({
    exit: 1,
    lines: [
      "bash can't read the upgrade script",
      'file:///serve lacks 1 of 2 packages, such as etcd--2',
      'the packages need about 10 MiB in /mesosphere/packages, which has 1 MiB free',
      'the packages need about 2 MiB in /tmp, which has 1 MiB free',
    ],
  })
})

test('another script than the pinned one is not read', () => {
  expect(rehearse({ pinned: 'ab'.repeat(32) })).toEqual({
    exit: 1,
    lines: ['the script is not the one that the plan pinned'],
  })
})
