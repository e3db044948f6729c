import { expect, test } from 'vitest'
import { parseSshCertificate } from '../../../src/formats/ssh-certificate.ts'
import fc from '../../utils/fast-check.ts'

// Made by ssh-keygen -s, all for this key.
const publicKey = 'AAAAC3NzaC1lZDI1NTE5AAAAIAytagiPgYZlSAq1bygjuB8YMHfOUAN/Qk0yetbCB/P7'
const forADay =
  'AAAAIHNzaC1lZDI1NTE5LWNlcnQtdjAxQG9wZW5zc2guY29tAAAAIE5FUwx4/OO6Bv1XruNRnRemt3+vQ/nBEf6/ragXbwwsAAAAIAytagiPgYZlSAq1bygjuB8YMHfOUAN/Qk0yetbCB/P7AAAAAAAAAAAAAAABAAAABHRlc3QAAAAOAAAAA2FubgAAAANib2IAAAAAXgvhAAAAAABeDTKAAAAAAAAAAIIAAAAVcGVybWl0LVgxMS1mb3J3YXJkaW5nAAAAAAAAABdwZXJtaXQtYWdlbnQtZm9yd2FyZGluZwAAAAAAAAAWcGVybWl0LXBvcnQtZm9yd2FyZGluZwAAAAAAAAAKcGVybWl0LXB0eQAAAAAAAAAOcGVybWl0LXVzZXItcmMAAAAAAAAAAAAAADMAAAALc3NoLWVkMjU1MTkAAAAgU2gLTAzLlOzfCaB6khMHVs5WYc5e07/E8dPvBwNTGroAAABTAAAAC3NzaC1lZDI1NTE5AAAAQECz02tSAGOTBQcBsE8vTt5ptFN0Uc8h1fWTXpEoNacZKUoKar9LkfB+w8JA830FAxfYLr5rB0h1/p+4VXnppQU='
const forever =
  'AAAAIHNzaC1lZDI1NTE5LWNlcnQtdjAxQG9wZW5zc2guY29tAAAAIAD6t/0zcdNG9N02eXXLeg2xyF4lCUr6rCWCtuX1DAW2AAAAIAytagiPgYZlSAq1bygjuB8YMHfOUAN/Qk0yetbCB/P7AAAAAAAAAAAAAAABAAAABHRlc3QAAAAAAAAAAAAAAAD//////////wAAAAAAAACCAAAAFXBlcm1pdC1YMTEtZm9yd2FyZGluZwAAAAAAAAAXcGVybWl0LWFnZW50LWZvcndhcmRpbmcAAAAAAAAAFnBlcm1pdC1wb3J0LWZvcndhcmRpbmcAAAAAAAAACnBlcm1pdC1wdHkAAAAAAAAADnBlcm1pdC11c2VyLXJjAAAAAAAAAAAAAAAzAAAAC3NzaC1lZDI1NTE5AAAAIFNoC0wMy5Ts3wmgepITB1bOVmHOXtO/xPHT7wcDUxq6AAAAUwAAAAtzc2gtZWQyNTUxOQAAAEBifd7p+GsNe0DILFODL+jG41oXhNGGienFSgRX06+tc7Sxq+uuZUaFid1yJe7Pf+4jPuVFH7jDF9f8thLtLogE'
const forAHost =
  'AAAAIHNzaC1lZDI1NTE5LWNlcnQtdjAxQG9wZW5zc2guY29tAAAAIGtP15ftaBkzdDD36rC0nx0lqyoyVSHVakJu+DA3VnZ+AAAAIAytagiPgYZlSAq1bygjuB8YMHfOUAN/Qk0yetbCB/P7AAAAAAAAAAAAAAACAAAABHRlc3QAAAAAAAAAAAAAAAD//////////wAAAAAAAAAAAAAAAAAAADMAAAALc3NoLWVkMjU1MTkAAAAgU2gLTAzLlOzfCaB6khMHVs5WYc5e07/E8dPvBwNTGroAAABTAAAAC3NzaC1lZDI1NTE5AAAAQET04Gv+qySK7yy/HNe5yx1cmZiY8ltMi7Sl3QNe9RpWWGpAbga/YuBKctup3rdrqxHlrhroE/9wWF+uZ3BNdQU='

test('a certificate gives its key, its users and its times', () => {
  expect(parseSshCertificate(forADay)).toEqual({
    base64: forADay,
    publicKey,
    principals: ['ann', 'bob'],
    startMs: Date.UTC(2020, 0, 1),
    endMs: Date.UTC(2020, 0, 2),
  })
  expect(parseSshCertificate(forever)).toMatchObject({ principals: [], startMs: 0, endMs: 8.64e15 })
})

test.each([forAHost, publicKey, '', 'OPENSSH'])('anything else is no certificate of a user (%#)', base64 => {
  expect(parseSshCertificate(base64)).toBeUndefined()
})

test('no damage makes it throw, or gives a time that is no date', async () => {
  const { length } = Buffer.from(forADay, 'base64')
  const changes = fc.array(fc.tuple(fc.nat(length - 1), fc.nat(255)), { maxLength: 8 })
  const property = fc.property(changes, fc.nat(2 * length), (changed, cutAt) => {
    const bytes = Buffer.from(forADay, 'base64')
    for (const [offset, value] of changed) bytes[offset] = value
    const { startMs = 0, endMs = 0 } = parseSshCertificate(bytes.subarray(0, cutAt).toString('base64')) ?? {}
    for (const time of [startMs, endMs]) expect(new Date(time).getTime()).toBe(time)
  })
  await fc.assert(property, { numRuns: 2000 })
})
