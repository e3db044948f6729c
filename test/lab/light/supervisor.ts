// Owns one light lab: makes the nodes' folders, runs their units, and answers the lab's commands. Every process of the lab descends from it.
import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { z } from 'zod'
import { startBootstrap } from '../bootstrap-host.ts'
import { command, type Ended } from '../command.ts'
import { until } from '../deadline.ts'
import { type LabDescription, sshAccess, writeDescription } from '../description.ts'
import { switchServiceFault } from '../faults.ts'
import { sshGreets } from '../network.ts'
import { ensureKeys } from '../node-files.ts'
import { type LabPaths, labPaths } from '../paths.ts'
import type { Say } from '../say.ts'
import { clusterName, type NodeSpec, nodesOf } from '../topology.ts'
import { type LabStatus, listen, type Request } from '../wire.ts'
import { writeJavaProcesses } from './java-processes.ts'
import { answerCommands } from './node-commands.ts'
import { makeFirstNode, makeNode } from './node-folder.ts'
import { forgetEnded, writeConnections, writeMachine } from './proc-files.ts'
import { SimulatedSystemd } from './systemd.ts'

const orderSchema = z.object({ masters: z.number(), agents: z.number(), hosts: z.number(), version: z.string() })
type Order = z.infer<typeof orderSchema>

/** Labs on one machine share its loopback network: the port that a lab holds on the first address of its own 127.77.x. */
const reserved = 77
const sshSeconds = 30

interface LightNode {
  readonly spec: NodeSpec
  readonly root: string
  readonly systemd: SimulatedSystemd
  readonly faults: Set<string>
}

class Supervisor {
  readonly #order: Order
  readonly #paths: LabPaths
  readonly #clusterId = randomUUID()
  readonly #story: string[] = []
  readonly #listeners = new Set<Say>()
  readonly #ready: Promise<void>
  #nodes: readonly LightNode[] = []
  #bootstrap = { state: 'starting' }

  constructor(order: Order, paths: LabPaths) {
    this.#order = order
    this.#paths = paths
    this.#ready = this.#start()
    // Whoever asks for `ready` gets the error.
    this.#ready.catch(error => this.#say(`failed: ${error instanceof Error ? error.message : error}`))
  }

  async #start(): Promise<void> {
    const network = await freeNetwork()
    const specs = nodesOf(this.#order).map(spec => ({ ...spec, address: spec.address.replace(/^10\.77\.0/, network) }))
    const first = join(this.#paths.nodes, 'first')
    this.#say('making the folders that the nodes live in')
    await Promise.all([makeFirstNode(first), ensureKeys(specs, this.#paths)])
    const services = {
      masters: specs.filter(({ role }) => role === 'master'),
      agents: specs.filter(({ role }) => role === 'agent'),
      version: this.#order.version,
      clusterId: this.#clusterId,
      bootstrapUrl: `http://${network}.2`,
    }
    this.#nodes = await Promise.all(
      specs.map(async spec => {
        const root = join(this.#paths.nodes, spec.name, 'root')
        await makeNode(first, root, spec, { nodes: specs, services }, this.#paths)
        return this.#boot(spec, root)
      }),
    )
    this.#bootstrap = this.#order.masters === 0 ? { state: 'none' } : await startBootstrap(services, this.#paths.logs)
    await Promise.all(
      specs.map(({ name, address }) => until(`ssh answers on ${name}`, sshSeconds, () => sshGreets(address))),
    )
    setInterval(() => this.#refresh(), 1000)
    writeDescription(this.#paths.description, this.#describe(specs, services.bootstrapUrl))
    this.#say(`${specs.length} nodes answer on ssh`)
  }

  async #boot(spec: NodeSpec, root: string): Promise<LightNode> {
    const logs = join(this.#paths.logs, spec.name)
    rmSync(logs, { recursive: true, force: true })
    mkdirSync(logs, { recursive: true })
    const systemd = new SimulatedSystemd({ root, logs })
    writeMachine([root])
    // Scripts that wait for a service to end look at its port and process next.
    const server = await answerCommands(systemd, spec, () => {
      writeConnections(root, spec.address)
      forgetEnded([root])
    })
    const listening = server.address()
    if (listening === null || typeof listening === 'string') throw new Error(`${spec.name} has no port for its units.`)
    writeFileSync(join(root, 'run/simulated-systemd'), `/dev/tcp/${spec.address}/${listening.port}\n`)
    void systemd.start('multi-user.target')
    return { spec, root, systemd, faults: new Set() }
  }

  #refresh(): void {
    const roots = this.#nodes.map(({ root }) => root)
    writeMachine(roots)
    forgetEnded(roots)
    for (const { systemd, root, spec } of this.#nodes) {
      writeJavaProcesses(systemd)
      writeConnections(root, spec.address)
    }
  }

  #describe(nodes: readonly NodeSpec[], bootstrapUrl: string): LabDescription {
    return {
      clusterName,
      clusterId: this.#clusterId,
      version: this.#order.version,
      supervisor: Number(readFileSync(this.#paths.pid, 'utf8')),
      light: true,
      operatorAddress: '127.0.0.1',
      nodes: [...nodes],
      ssh: sshAccess(this.#paths),
      bootstrapUrl,
      s3: null,
    }
  }

  #say(line: string): void {
    this.#story.push(line)
    process.stdout.write(`${line}\n`)
    for (const log of this.#listeners) log(line)
  }

  async answer(request: Request, log: Say): Promise<unknown> {
    switch (request.ask) {
      case 'ready':
        for (const line of this.#story) log(line)
        this.#listeners.add(log)
        return this.#ready.finally(() => this.#listeners.delete(log))
      case 'status':
        return this.#status()
      case 'run':
        return run(this.#node(request.node), request)
      case 'fault':
        return this.#switchFault(request.fault, this.#node(request.node), request.on)
      case 'reset':
        throw new Error('A light lab has no reset: end it and start another.')
    }
  }

  #status(): LabStatus {
    const nodes = this.#nodes.map(({ spec, faults }) => ({
      ...spec,
      power: 'on' as const,
      system: 'running',
      boots: 1,
      faults: [...faults],
    }))
    return { nodes, bootstrap: this.#bootstrap.state, s3: 'none' }
  }

  async #switchFault(name: string, { root, faults }: LightNode, on: boolean): Promise<void> {
    await switchServiceFault(name, root, on)
    if (on) faults.add(name)
    else faults.delete(name)
  }

  #node(name: string): LightNode {
    const found = this.#nodes.find(({ spec }) => spec.name === name)
    if (found) return found
    throw new Error(`There is no node called '${name}'.`)
  }
}

/** A shell script as root in the node, without ssh. */
function run({ root }: LightNode, { script, input, seconds }: Extract<Request, { ask: 'run' }>): Promise<Ended> {
  return command(['chroot', root, '/bin/sh', '-c', script], {
    seconds,
    env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', LANG: 'C.UTF-8' },
    ...(input !== undefined && { input }),
  })
}

/** The first three numbers of 254 addresses that no other light lab has. */
async function freeNetwork(): Promise<string> {
  for (let number = 1; number < 255; number += 1) {
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(reserved, `127.77.${number}.1`, () => resolve(true))
    if (await promise) return `127.77.${number}`
  }
  throw new Error('No network is left for another light lab on this machine.')
}

const [directory] = process.argv.slice(2)
if (directory === undefined) throw new Error('The supervisor wants the directory of its lab.')
const paths = labPaths(directory)
mkdirSync(paths.logs, { recursive: true })
const supervisor = new Supervisor(orderSchema.parse(JSON.parse(readFileSync(paths.spec, 'utf8'))), paths)
await listen(paths.socket, (request, log) => supervisor.answer(request, log))
