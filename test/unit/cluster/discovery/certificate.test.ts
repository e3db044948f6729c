// The certificate that a port presents, read over a connection of the node.
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { readAdminRouterCertExpiry } from '../../../../src/cluster/discovery/nodes/master-ports.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

test('a self-signed certificate tells until when it is valid', unless(notInstalled(['openssl'])), async () => {
  const folder = scratch()
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')]
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key]
  const made = ['req', '-x509', ...newKey, '-out', cert, '-subj', '/CN=master.mesos', '-days', '20']
  await promisify(execFile)('openssl', made)
  const server = createServer({ key: readFileSync(key), cert: readFileSync(cert) }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const host = { ...fakeContext().node('m1').host, connect: async () => connect(port, '127.0.0.1') }

  const until = await readAdminRouterCertExpiry({ hosts: { host: async () => host, close: async () => {} } }, 'm1')

  expect((new Date(until).getTime() - Date.now()) / 86_400_000).toBeCloseTo(20, 1)
})

test('where Admin Router does not listen there is none', async () => {
  expect(await readAdminRouterCertExpiry(fakeContext().ctx, 'm1')).toBe('nothing listens on port 443')
})
