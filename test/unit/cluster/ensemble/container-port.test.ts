// The ways to a container's client port, and how a container is found again. Docker is a script with a recorded answer.

import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { terminalReporter } from '../../../../src/cli/terminal-reporter.ts'
import { NodeUnreachableError, PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import { connectionStringFileSchema, type EnsembleMember } from '../../../../src/cluster/config/schema.ts'
import { thisMachine } from '../../../../src/cluster/context/container-port.ts'
import { createClusterContext } from '../../../../src/cluster/context/open.ts'
import { fetchZookeeperState } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { fetchContainer } from '../../../../src/cluster/ensemble/container/inspect.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

const recording = readFileSync(join(import.meta.dirname, '../../../fixtures/containers/compose.inspect.txt'), 'utf8')
const recorded = JSON.parse(/^container=(.*)$/m.exec(recording)?.[1] ?? '')
const reference = { runtime: 'docker', name: 'app_zk_1', compose: { project: 'app', service: 'zk' } } as const
const cluster = { name: 'prod', id: '5d0c4a52-6f0e-4a59-9b7e-2f1f6f3c8a11' }

function fakeDocker() {
  const folder = scratch()
  const script = `#!/bin/sh
cd ${folder}; [ ! -e broken ] || { echo 'Cannot connect to the Docker daemon' >&2; exit 1; }
for last; do :; done
case $* in
  inspect*) cat "$last.json" 2>/dev/null || { echo "Error: No such container: $last" >&2; exit 1; } ;;
  'ps -a'*project=app*service=zk | 'ps -a --format {{.Names}}') ls | sed -n 's/[.]json$//p' ;;
esac`
  writeFileSync(join(folder, 'docker'), script, { mode: 0o755 })
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`)
  onTestFinished(() => void vi.unstubAllEnvs())
  return {
    put(name: string, { address = '', status = 'running', ports = {}, network = 'app_default' } = {}) {
      const container = {
        ...{ ...recorded, Name: `/${name}`, State: { Status: status } },
        HostConfig: { ...recorded.HostConfig, PortBindings: ports, NetworkMode: network },
        NetworkSettings: { Networks: { app_default: { IPAddress: address } } },
      }
      writeFileSync(join(folder, `${name}.json`), JSON.stringify(container))
    },
    remove: (name: string) => rmSync(join(folder, `${name}.json`)),
    fail: () => writeFileSync(join(folder, 'broken'), ''),
  }
}

/** Without a zxid it hangs up, as Docker's proxy does while nothing listens in the container. */
async function listen(address: string, port: number, zxid?: number): Promise<number> {
  const server = createServer(socket => {
    socket.on('error', () => {})
    if (zxid === undefined) socket.resume().end()
    else socket.once('data', () => socket.end(`Zookeeper version: 3.9.5-a\nZxid: 0x${zxid}\nMode: standalone\n`))
  })
  await once(server.listen(port, address), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

function askVia(port: number) {
  const file = { kind: 'zookeeper', cluster, connect: `zk:${port}`, via: { zk: { container: reference } } }
  const ctx = createClusterContext(connectionStringFileSchema.parse(file), {}, terminalReporter)
  return async () => (await fetchZookeeperState(ctx, 'zk')).zxid
}

function askMember(member: Pick<EnsembleMember, 'clientPort' | 'container'>) {
  const { ctx } = fakeEnsemble(1)
  const members = ctx.file.members?.map(listed => ({ ...listed, ...member, loopback: true })) ?? []
  const hosts = { ...ctx.hosts, host: async () => thisMachine as never }
  return async () => (await fetchZookeeperState({ ...ctx, file: { ...ctx.file, members }, hosts }, 'zk1')).zxid
}

describe.each([
  ['a server of a connection string', askVia],
  ['a member', (clientPort: number) => askMember({ clientPort, container: { ...reference, published: false } })],
])('%s without a published port', (_, open) => {
  test('is reached at the address that its container has now, and never at that of a stopped one', async () => {
    const docker = fakeDocker()
    const port = await listen('127.0.0.2', 0, 2)
    await listen('127.0.0.3', port, 3)
    const ask = open(port)

    docker.put('app_zk_1', { address: '127.0.0.2' })
    expect(await ask()).toBe(2n)
    docker.put('app_zk_1', { address: '127.0.0.3' })
    expect(await ask()).toBe(3n)
    docker.put('app_zk_1', { address: '127.0.0.3', status: 'exited' })
    await expect(ask()).rejects.toThrow(PortClosedError)
  })

  test("is reached in the network that it shares, as a pod's containers do", async () => {
    const docker = fakeDocker()
    docker.put('app_zk_1', { network: 'container:pod' })
    docker.put('pod', { address: '127.0.0.2' })

    expect(await open(await listen('127.0.0.2', 0, 2))()).toBe(2n)
  })

  test('is down if its container is gone, and not if Docker does not answer', async () => {
    const docker = fakeDocker()
    const ask = open(2181)

    await expect(ask()).rejects.toThrow(PortClosedError)
    docker.fail()
    await expect(ask()).rejects.toThrow(NodeUnreachableError)
  })
})

test('a published port that hangs up means that the server is down, if its own address refuses', async () => {
  const docker = fakeDocker()
  const proxy = await listen('127.0.0.1', 0)
  const ports = { [`${proxy}/tcp`]: [{ HostIp: '127.0.0.1', HostPort: `${proxy}` }] }
  docker.put('app_zk_1', { address: '127.0.0.2', ports })
  const asks = [askVia(proxy), askMember({ clientPort: proxy, container: reference })]

  for (const ask of asks) await expect(ask()).rejects.toThrow(PortClosedError)
  await listen('127.0.0.2', proxy)
  for (const ask of asks) await expect(ask()).rejects.toThrow('maxClientCnxns')
})

test('a container with another name is found by its Compose service, unless that has several', async () => {
  const docker = fakeDocker()
  const find = () => fetchContainer(thisMachine, 'root', reference)
  docker.put('app-zk-1')
  docker.put('app-zk-run-1f2e3d')

  expect(await find()).toMatchObject({ name: 'app-zk-1' })
  docker.put('app-zk-2')
  expect(await find()).toEqual({ reason: 'there is no container app_zk_1', isGone: true })
})

test('scripts on this machine find their programs without a PATH', async () => {
  vi.stubEnv('PATH', undefined)
  onTestFinished(() => void vi.unstubAllEnvs())

  const options = { purpose: 'a test', runAs: 'login', timeoutMs: 10_000 } as const
  expect(await thisMachine.run('timeout 5 true', options)).toMatchObject({ exit: 0 })
})

test('a key of `via` that the connection string lacks is refused, since that server would be asked directly', () => {
  const text = JSON.stringify({ kind: 'zookeeper', cluster, connect: 'zoo1:2181', via: { zo1: { host: 'a' } } })

  expect(parseClusterFile(text)).toMatchObject({ findings: [{ message: 'is not a host of `connect`' }] })
})
