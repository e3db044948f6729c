// The script that lists the replicas of a broker, on the files of real brokers; and what is made of its list.
// @module-tag slow
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { OperationError } from '../../../../../src/base/errors.ts'
import { parseKafkaReplicaReport } from '../../../../../src/operations/restore/applications/kafka/replica-report.ts'
import { kafkaReplicaScript } from '../../../../../src/operations/restore/applications/kafka/replica-script.ts'
import { findMostCompleteReplicas } from '../../../../../src/operations/restore/applications/kafka/topic.ts'
import fc from '../../../../utils/fast-check.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { listedAtSeconds, listOfBroker1, recordingOf, replicaList } from './recordings.ts'

function unpackBrokers() {
  const cwd = scratch()
  execFileSync('tar', ['xzf', recordingOf('brokers')], { cwd })
  const list = (...folders: string[]) =>
    spawnSync('sh', ['-s', ...folders], { cwd, input: kafkaReplicaScript, encoding: 'utf8' })
  return { cwd, list, segment: join(cwd, 'broker2/orders-0', '0'.repeat(20)) }
}

test('it finds the offsets that Kafka has acknowledged, on a stopped and on a killed broker', () => {
  const { status, stdout, stderr } = unpackBrokers().list('broker1, broker2,')

  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  expect(stdout.replaceAll(/time \d+/g, `time ${listedAtSeconds}`)).toBe(replicaList)
})

test.for([
  ['a torn last batch', 'epoch 1 end 6', (at: string) => truncateSync(`${at}.log`, statSync(`${at}.log`).size - 1)],
  ['preallocated space', 'epoch 1 end 7', (at: string) => appendFileSync(`${at}.log`, Buffer.alloc(100_000))],
  ['a lost index', 'epoch 1 end 7', (at: string) => rmSync(`${at}.index`)],
  [
    'a log that ends before its index and its last epoch',
    'epoch 0 end 1',
    (at: string) => truncateSync(`${at}.log`, 100),
  ],
  ['an empty log', 'epoch 0 end 0', (at: string) => truncateSync(`${at}.log`, 0)],
] as const)('it reads %s', ([, wanted, damage]) => {
  const { list, segment } = unpackBrokers()
  damage(segment)

  expect(list('broker2').stdout).toMatch(new RegExp(`^orders-0 id \\S+ ${wanted}$`, 'm'))
})

test('it fails for a wrong folder, and while a broker holds the lock', async () => {
  const { cwd, list } = unpackBrokers()
  expect(list('broker1/orders-0,broker2')).toMatchObject({ status: 1, stdout: '' })
  expect(list('')).toMatchObject({ status: 1, stderr: expect.stringContaining('Name the folders') })
  const broker = spawn('flock', ['-F', 'broker2/.lock', 'sh', '-c', 'echo; read -r line', 'kafka.Kafka'], { cwd })
  onTestFinished(() => void broker.kill())
  await once(broker.stdout, 'data')

  expect(list('broker2')).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('Stop it first') })
})

test.for([
  ['', 'it is empty'],
  [listOfBroker1.replace('done\n', ''), 'broker 1 was cut off'],
  [replicaList.replace('done\n', ''), 'broker 1 was cut off'],
  [listOfBroker1 + listOfBroker1, 'line 10 lists __consumer_offsets-0 of broker 1 again'],
  [listOfBroker1.replace('later', '../later'), 'line 4 is not from the script'],
] as const)('a bad list is refused: %#', ([text, message]) => {
  expect(() => parseKafkaReplicaReport(text)).toThrow(message)
})

test('a changed list is read, or refused in words', async () => {
  await fc.assert(
    fc.property(fc.nat(replicaList.length), fc.nat(40), fc.string(), (at, length, text) => {
      try {
        const reports = parseKafkaReplicaReport(replicaList.slice(0, at) + text + replicaList.slice(at + length))
        for (const { topic } of reports.flatMap(({ replicas }) => replicas)) expect(topic).toMatch(/^[\w.-]+$/)
      } catch (error) {
        expect(error).toBeInstanceOf(OperationError)
      }
    }),
  )
})

test.for([
  ['the longer log of an epoch', [3, 9], [3, 10], [2]],
  ['a later epoch before a longer log', [4, 9], [3, 10], [1]],
  ['equal logs', [3, 9], [3, 9], [1, 2]],
  ['a longer log whose messages have all expired', [-1, 20], [3, 10], [1]],
  ['no empty log', [-1, 0], [3, 10], [2]],
] as const)('the most complete replicas are %s', ([, first, second, wanted]) => {
  const replicas = [first, second].map(([epoch, end], at) => ({
    broker: at + 1,
    topic: 't',
    partition: 0,
    topicId: undefined,
    epoch,
    endOffset: BigInt(end),
  }))

  expect(findMostCompleteReplicas(replicas).map(({ broker }) => broker)).toEqual(wanted)
})
