// What the operator reads when the way to an S3 server is broken: whose fault it is, and what to type next.
import { expect, onTestFinished, test, vi } from 'vitest'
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
  expect(error.suggestion).toContain(next)
})

test.for([
  ['CredentialsProviderError', undefined, {}, 'under copies.far.s3:  profile: NAME'],
  ['CredentialsProviderError', undefined, {}, 'credential_process, give it its whole path'],
  ['InvalidAccessKeyId', 'a', {}, 'under copies.far.s3:  profile: NAME'],
  ['InvalidAccessKeyId', 'a', { AWS_PROFILE: 'p' }, 'correct the profile p'],
  ['InvalidAccessKeyId', 'a', { AWS_ACCESS_KEY_ID: 'a' }, 'correct AWS_ACCESS_KEY_ID'],
  ['ExpiredToken', 'a', {}, 'renew them in ~/.aws'],
  ['AccessDenied', 'a', {}, 'copies.far.s3.profile'],
] as const)('%s with key %s and %j names no variable that is not set', ([name, accessKeyId, env, advice]) => {
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const variable of Object.keys(process.env)) if (variable.startsWith('AWS_')) vi.stubEnv(variable, undefined)
  for (const [variable, value] of Object.entries(env)) vi.stubEnv(variable, value)
  const $metadata = name === 'CredentialsProviderError' ? {} : { httpStatusCode: 403 }
  const error = Object.assign(new Error('no'), { name, $metadata })

  const { suggestion } = s3Error({ ...place, accessKeyId, configKey: 'copies.far' }, "can't list", error)

  expect(suggestion).toContain(advice)
  expect(String(suggestion).includes('AWS_')).toBe('AWS_ACCESS_KEY_ID' in env)
})
