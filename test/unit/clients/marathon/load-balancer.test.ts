// What Marathon-LB's HAProxy says of its servers, as a real one printed it.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { HttpService } from '../../../../src/clients/http/service.ts'
import {
  fetchHaproxyServers,
  hasOldHaproxyProcess,
  isHaproxyServerForTask,
} from '../../../../src/clients/marathon/load-balancer.ts'
import { haproxyStats } from '../../../lab/services/marathon-lb.ts'

const recorded = readFileSync(new URL('../../../fixtures/marathon/haproxy-stats.csv', import.meta.url), 'utf8')

const answering = (text: string, status = 200): HttpService => ({
  label: 'Marathon-LB on a1',
  request: async () => ({ status, headers: {}, body: Buffer.from(text) }),
})

test('a server is up, out of service or down', async () => {
  expect(await fetchHaproxyServers(answering(recorded))).toEqual([
    { name: '127_0_0_21_31000', state: 'out', connectionCount: 0 },
    { name: '127_0_0_22_31001', state: 'up', connectionCount: 0 },
    { name: '127_0_0_23_31002', state: 'down', connectionCount: 0 },
    { name: '127_0_0_23_31003', state: 'up', connectionCount: 0 },
  ])
})

test('the simulated one prints the same columns', () => {
  const simulated = haproxyStats([{ backend: 'shop_web_10000', name: '127_0_0_21_31000', app: '/a', status: 'MAINT' }])
  const columns = (text: string) => text.split('\n')[0]?.split(',').slice(0, 20)

  expect(columns(simulated)).toEqual(columns(recorded))
})

test('a task is found by its host and its port, and not by another’s that begins or ends like them', () => {
  const server = { name: '10_0_0_21_31000', state: 'up', connectionCount: 0 } as const

  expect(isHaproxyServerForTask(server, '10.0.0.21', 31000)).toBe(true)
  expect(isHaproxyServerForTask(server, '10.0.0.2', 31000)).toBe(false)
  expect(isHaproxyServerForTask(server, '10.0.0.21', 1000)).toBe(false)
  expect(isHaproxyServerForTask({ ...server, name: 'a1_example_10_0_0_21_31000' }, 'a1.example', 31000)).toBe(true)
})

test('one that serves has two processes; more still have connections', async () => {
  expect(await hasOldHaproxyProcess(answering('9784 9662'))).toBe(false)
  expect(await hasOldHaproxyProcess(answering('10314 9784 9662'))).toBe(true)
})

test.each([
  ['<html>login</html>', 200, 'no column svname'],
  [recorded.replace('31000,0,0,0', '31000,x,0,0'), 200, 'something else than numbers'],
  ['', 503, '503'],
])('another answer is refused, not read as if nothing were there: %#', async (text, status, why) => {
  await expect(fetchHaproxyServers(answering(text, status))).rejects.toThrow(why)
  await expect(hasOldHaproxyProcess(answering(text, status))).rejects.toThrow(/Marathon-LB on a1 answered/)
})
