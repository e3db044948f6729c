// Reads the certificates of PKCS #12 files that openssl has made.
// @module-tag slow
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { Pkcs12Error, readPkcs12Certificates } from '../../../src/formats/pkcs12.ts'
import { makeCertificate, openssl } from '../../utils/certificates.ts'
import fc from '../../utils/fast-check.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'

function makeStore(...flags: readonly string[]) {
  const folder = scratch()
  const [one, two, out] = [makeCertificate(folder, 'one'), makeCertificate(folder, 'two'), join(folder, 'store.p12')]
  openssl('pkcs12', '-export', '-in', one.both, '-certfile', two.cert, '-out', out, '-passout', 'pass:grüße', ...flags)
  return readFileSync(out)
}

describe('a PKCS #12 file', unless(notInstalled(['openssl'])), () => {
  test.each(['-nokeys', '-certpbe AES-128-CBC', '-certpbe NONE'])('made with %s has its certificates', flags => {
    const found = readPkcs12Certificates(makeStore(...flags.split(' ')), 'grüße')

    expect(found.map(pem => new X509Certificate(pem).subject)).toEqual(['CN=one', 'CN=two'])
  })

  test('that is cut or changed gives certificates or a reason, and no other error', async () => {
    const whole = makeStore('-nokeys', '-iter', '1')
    const at = fc.nat(whole.length - 1)
    await fc.assert(
      fc.property(at, fc.nat(255), fc.option(at, { nil: undefined }), (offset, byte, end) => {
        try {
          const found = readPkcs12Certificates(
            Buffer.from(whole)
              .fill(byte, offset, offset + 1)
              .subarray(0, end),
            'grüße',
          )
          for (const pem of found) expect(pem).toMatch(/^-----BEGIN CERTIFICATE/)
        } catch (error) {
          expect(error).toBeInstanceOf(Pkcs12Error)
        }
      }),
    )
  })
})
