// Which connections go through the proxy.
import { expect, test } from 'vitest'
import { findProxy, urlToDestination } from '../../../../src/clients/http/proxy-variables.ts'
import fc from '../../../utils/fast-check.ts'

const proxyOf = (url: string, environment: NodeJS.ProcessEnv) =>
  findProxy(urlToDestination(new URL(url)), environment)?.value

test.for([
  ['s3.corp.test', 'corp.test', true],
  ['s3.corp.test', 'a.test, .CORP.test', true],
  ['s3.corp.test', '*.corp.test', true],
  ['s3.notcorp.test', 'corp.test', false],
  ['s3.corp.test:9000', 'corp.test:9000', true],
  ['s3.corp.test', 'corp.test:9000', false],
  ['s3.corp.test', '*', true],
  ['10.1.2.3', '10.0.0.0/8', true],
  ['10.1.2.3', '2.3,10.0.0.0/16,10.0.0.0/99', false],
  ['[fd00::1]', 'fd00::/8', true],
  ['[fd00::1]', '[fd00::1]:443', true],
  ['127.0.0.1', '', true],
  ['localhost', '', true],
] as const)('%s with NO_PROXY=%s is direct: %s', ([host, NO_PROXY, isDirect]) => {
  expect(proxyOf(`https://${host}`, { HTTPS_PROXY: 'p', NO_PROXY })).toBe(isDirect ? undefined : 'p')
})

test('each protocol has its variable, and lower case wins', () => {
  expect(proxyOf('https://a.test', { https_proxy: 'low', HTTPS_PROXY: 'up' })).toBe('low')
  expect(proxyOf('http://a.test', { HTTPS_PROXY: 'p' })).toBeUndefined()
  expect(proxyOf('https://a.test', { HTTP_PROXY: 'p' })).toBeUndefined()
})

test('no nonsense in NO_PROXY hides the entry after it', async () => {
  const nonsense = fc.string({ unit: fc.constantFrom('10.0.0.0', '::', '/', ':', '[', ']', '33', '1', '.', '%', ',') })
  await fc.assert(
    fc.property(nonsense, fc.constantFrom('a.test', '10.1.2.3', '[fd00::1]'), (text, host) => {
      expect(proxyOf(`https://${host}`, { HTTPS_PROXY: 'p', NO_PROXY: `${text},${host}` })).toBeUndefined()
    }),
  )
})
