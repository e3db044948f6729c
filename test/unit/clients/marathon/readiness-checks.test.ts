// dcosctl asks a readiness check where Marathon would, and nowhere else.
// @module-tag slow
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { listReadinessRequests } from '../../../../src/clients/marathon/readiness-checks.ts'
import { findReadyTasks } from '../../../../src/cluster/discovery/marathon/readiness.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const task = {
  id: 't',
  host: 'a1',
  ports: [31000, 31001],
  ipAddresses: [{ ipAddress: '9.0.0.2' }],
  healthCheckResults: [],
}
const onHost = { portDefinitions: [{ name: 'admin' }, { name: 'http' }] }
const mapped = (...portMappings: object[]) => ({ container: { portMappings } })

test.each([
  ['a port of the host', onHost, {}, 'http://a1:31001/ready'],
  ['TLS', onHost, { protocol: 'HTTPS' }, 'https://a1:31001/ready'],
  [
    'a mapped port behind one that is not',
    mapped({ name: 'x', containerPort: 1 }, { name: 'http', containerPort: 80, hostPort: 0 }),
    {},
    'http://a1:31000/ready',
  ],
  ['a port of the container', mapped({ name: 'http', containerPort: 81 }), {}, 'http://9.0.0.2:81/ready'],
  ['a name that no port has', onHost, { portName: 'other' }, undefined],
  ['a path that would change the host', onHost, { path: '@elsewhere/' }, undefined],
])('the address with %s', (_, app, check, url) => {
  const definition = { ...app, readinessChecks: [{ path: '/ready', portName: 'http', ...check }] }

  expect(listReadinessRequests(definition, task)?.[0]?.url).toBe(url)
})

test('a host name that is no name is not asked', () => {
  const definition = { ...onHost, readinessChecks: [{ portName: 'http' }] }

  expect(listReadinessRequests(definition, { ...task, host: 'a1@elsewhere' })).toBeUndefined()
})

test('the script passes only the statuses of the check, follows no redirect, and sends a path as text', async () => {
  const paths: string[] = []
  const server = createServer(({ url = '' }, response) => {
    paths.push(url)
    response.writeHead(Number(url.slice(1, 4)), { location: '/200' }).end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const { ctx, node } = fakeContext()
  node('m1').host.run = async (script, { args = [] }) => ({
    exit: 0,
    ...(await promisify(execFile)('sh', ['-c', script, 'sh', ...args])),
  })
  const ask = (id: string, ...readinessChecks: object[]) => ({
    task: { ...task, id, host: '127.0.0.1', ports: [port] },
    definition: { portDefinitions: [{ name: 'http-api' }], readinessChecks },
  })

  const ready = await findReadyTasks(ctx, 'm1', [
    ask('ready', { path: '/200?a=\\"$(x)[1-2]' }),
    ask('starting', { path: '/503' }),
    ask('redirected', { path: '/302' }),
    ask('ready by its own list', { path: '/204', httpStatusCodesForReady: [204] }),
    ask('half ready', { path: '/200/1' }, { path: '/500' }),
    ask('without TLS', { path: '/200/2', protocol: 'HTTPS' }),
  ])

  expect([...ready]).toEqual(['ready', 'ready by its own list'])
  expect(paths.toSorted()).toEqual(['/200/1', '/200?a=%5C%22$(x)[1-2]', '/204', '/302', '/500', '/503'])
})
