// The operator's detect_ip has a time limit on the node.
// @module-tag slow
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { verifyNodeIdentity } from '../../../../src/cluster/context/dcos-kind.ts'
import { detectIpFile, detectIpTimeoutSeconds } from '../../../../src/cluster/dcos/node.ts'
import { isTransientOutage } from '../../../../src/cluster/discovery/outage.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

test('one that hangs is ended with its children, and named; the node counts as unavailable', async () => {
  const bin = scratch()
  const shell = await localShell(bin, { detect_ip: `trap '' TERM; sleep 600 | cat`, systemctl: 'exit 3' })
  const shortened = (script: string) =>
    script.replace(`Seconds='${detectIpTimeoutSeconds}'`, 'Seconds=1').replace(detectIpFile, join(bin, 'detect_ip'))
  const host: Host = { ...shell, run: (script, options) => shell.run(shortened(script), options) }
  const node = { name: 'm1', address: '192.0.2.11', role: 'master' } as const

  const error = await verifyNodeIdentity(host, fakeContext().ctx.file, node, false).catch((thrown: unknown) => thrown)

  expect(error).toMatchObject({ message: `${detectIpFile} on m1 did not end within 20 s` })
  expect(isTransientOutage(error)).toBe(true)
})
