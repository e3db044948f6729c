// Takes the stores and then the masters of a lab's cluster away, and looks at what scripts are told.
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished } from 'vitest'
import { parse, stringify } from 'yaml'
import type { Lab } from '../../lab/lab.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import {
  type AskedCluster,
  buildAskedSettings,
  expectAnswersWithMasterOff,
  expectAnswersWithStoresAway,
  readQuorumGauges,
} from '../../utils/promised-answers.ts'
import { scratch } from '../../utils/scratch.ts'
import type { Operator } from './operator.ts'

/** Leaves two of the three masters off, so it is the last thing that a test can do with its lab. */
export async function expectNothingMissingToReadAsHealthy(
  lab: Lab,
  operator: Operator,
  [first, second]: readonly [string, string],
  services: readonly string[],
): Promise<void> {
  const cluster = await openAskedCluster(lab, operator)
  const readGauges = async () => readQuorumGauges((await cluster.dcosctl(['check', '--format', 'prometheus'])).stdout)
  const expectGauges = (gauges: object) =>
    expect
      .poll(readGauges, { timeout: 2 * hangLimitMs, interval: 1000 })
      .toMatchObject(Object.fromEntries(services.map(service => [service, gauges])))
  expect(await cluster.dcosctl(['backup'])).toMatchObject({ exit: 0 })

  await expectAnswersWithStoresAway(cluster)

  await lab.fault('power-cut', first)
  await expectGauges({ up: 1, serving: 2, unknown: 1 })
  await expectAnswersWithMasterOff(cluster)

  await lab.fault('power-cut', second)
  await expectGauges({ up: 0, unknown: 2 })
}

async function openAskedCluster(lab: Lab, operator: Operator): Promise<AskedCluster> {
  const program = join(import.meta.dirname, '../programs/receiver.ts')
  const receiver = lab.spawn([process.execPath, program, '127.0.0.1', '8099'], { stdio: 'pipe' })
  onTestFinished(() => void receiver.kill())
  if (!receiver.stdout) throw new Error('the receiver has no output')
  const lines = createInterface(receiver.stdout)
  await once(lines, 'line')
  const bodies: string[] = []
  lines.on('line', line => bodies.push(JSON.parse(line).body))

  const folder = scratch()
  const stores = [join(folder, 'main'), join(folder, 'second')] as const
  for (const store of stores) mkdirSync(store)
  const file = parse(readFileSync(operator.configPath, 'utf8'))
  writeFileSync(operator.configPath, stringify({ ...file, ...buildAskedSettings(stores, 'http://127.0.0.1:8099/') }))
  return {
    configPath: operator.configPath,
    stores,
    dcosctl: args => operator.dcosctl(args, { timeout: 240 }),
    takeMessages: () => bodies.splice(0).map(body => JSON.parse(body)),
  }
}
