// `bin/demo` of an ordinary user where namespaces are refused.

import { spawnSync } from 'node:child_process'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { repository } from '../../lab/paths.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { scratch } from '../../utils/scratch.ts'

const nobody = 65534

/** As util-linux 2.38: the helper for `--map-auto` outlives the refusal, and keeps the output open. */
const refusing = `#!/bin/sh
case "$*" in *--map-auto*) sleep 30 & esac
exit 1
`

test('an ordinary user is told at once that the light lab can’t run', () => {
  const folder = scratch()
  writeFileSync(join(folder, 'unshare'), refusing, { mode: 0o755 })
  chmodSync(folder, 0o755)
  const script = readFileSync(join(repository, 'test/lab/light/can-run.sh'), 'utf8')
  const { status, stdout, error } = spawnSync('sh', ['-c', script], {
    cwd: '/',
    env: { PATH: `${folder}:/usr/bin:/bin` },
    encoding: 'utf8',
    timeout: hangLimitMs,
    ...(process.getuid?.() === 0 ? { uid: nobody, gid: nobody } : {}),
  })

  expect(error).toBeUndefined()
  expect([status, stdout]).toEqual([1, expect.stringMatching(/^Run it as root: .*\n$/)])
})
