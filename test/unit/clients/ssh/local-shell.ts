// A host whose scripts run in a shell of this machine, with programs of a test's own in front of the real ones.

import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withVariables } from '../../../../src/base/shell/script.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

/** `programs`: the text of a shell script by name. They are kept in `bin`. */
export async function localShell(bin: string, programs: Readonly<Record<string, string>>): Promise<Host> {
  mkdirSync(bin, { recursive: true })
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  return {
    ...(await fakeContext().ctx.hosts.host('m1')),
    async run(script, { variables, args = [], stdin }) {
      const env = { PATH: `${bin}:${process.env.PATH}`, LC_ALL: 'C' }
      const options = { env, input: stdin ?? '', encoding: 'utf8', maxBuffer: 2 ** 28 } as const
      const { status, stdout, stderr } = spawnSync(
        'sh',
        ['-c', withVariables(script, variables), 'sh', ...args],
        options,
      )
      return { exit: status ?? 128, stdout, stderr }
    },
  }
}
