// What the operator reads when the way to an S3 server is broken: whose fault it is, and what to type next.
import { expect, test } from 'vitest'
import { s3Error } from '../../../src/store/s3-errors.ts'

const place = { where: 's3://b', bucket: 'b', endpoint: 'https://s3.example:9000', accessKeyId: 'a' }

test.for([
  ['ENOTFOUND', "this host can't resolve the name s3.example", 'getent hosts s3.example'],
  ['ECONNREFUSED', 'https://s3.example:9000 does not answer', 'curl -v https://s3.example:9000'],
  ['CERT_HAS_EXPIRED', 'has expired', 'renew the certificate on the server'],
  ['CERT_NOT_YET_VALID', "or this host's clock is wrong", 'timedatectl'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'does not trust the certificate', 'NODE_EXTRA_CA_CERTS'],
])('%s: %s', ([code, why, next]) => {
  const error = s3Error(place, "can't list", Object.assign(new Error('said by Node'), { code }))

  expect(error.kind).toBe('unreachable')
  expect(error.message).toContain(why)
  expect(error.remedy).toContain(next)
})
