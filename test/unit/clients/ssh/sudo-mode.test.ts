// With `sudo: false`, sudo is never tried, and no script that needs root runs as somebody else.
import { expect, test } from 'vitest'
import type { RunAs } from '../../../../src/clients/ssh/host.ts'
import { chooseSudoMode } from '../../../../src/clients/ssh/sudo.ts'

const login = { node: 'zk1', user: 'app' }
const service = { unit: 'zookeeper.service', root: '/data' }

test.each<RunAs>(['root-if-allowed', { user: 'app' }, { ...service, owner: 'app' }])('%j runs without it', as => {
  expect(chooseSudoMode(login, as, { isSudoOff: true })).toBe('none')
  expect(chooseSudoMode(login, as, {})).toBe('without-password')
})

test.each<RunAs>(['root', { user: 'zookeeper' }, service])('%j is refused', as => {
  expect(() => chooseSudoMode(login, as, { isSudoOff: true })).toThrow('this needs sudo on zk1')
})
