// Profiles in ~/.aws that get their credentials from STS or SSO, named in the cluster file or by AWS_PROFILE.
// @module-tag slow
import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Secret } from '../../../src/base/secret.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createS3Store } from '../../../src/store/s3.ts'
import { defaultS3Timeouts } from '../../../src/store/s3-retry.ts'
import { scratch } from '../../utils/scratch.ts'
import { portOf, resolvable } from '../clients/http/company-network.ts'

const serve = async (listener: RequestListener) => `http://127.0.0.1:${await portOf(createServer(listener))}`
const hangUp: RequestListener = ({ socket }) => socket.destroy()

const giveRole: RequestListener = async (request, response) => {
  const action = new URLSearchParams(String(Buffer.concat(await request.toArray()))).get('Action')
  const credentials = '<AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>test</SecretAccessKey>'
  response.end(
    `<${action}Response><${action}Result><Credentials>${credentials}</Credentials></${action}Result></${action}Response>`,
  )
}
const giveSsoRole: RequestListener = (_, response) =>
  response.end(
    JSON.stringify({
      roleCredentials: { accessKeyId: 'ROLE', secretAccessKey: 'test', sessionToken: 't', expiration: 4e12 },
    }),
  )

const timeouts = { ...defaultS3Timeouts, attempts: 1 }
const role = 'role_arn=arn:aws:iam::111122223333:role/backup'
const startUrl = 'https://sso.corp.test/start'
const logins = {
  'a role': `${role}\nsource_profile=default`,
  'a web identity': `${role}\nweb_identity_token_file=HOME/token`,
  SSO: `sso_start_url=${startUrl}\nsso_region=eu-west-1\nsso_account_id=111122223333\nsso_role_name=backup`,
}

describe.each(['the cluster file', 'AWS_PROFILE'])('a profile named in %s', place => {
  /** The default profile has an endpoint of its own, which nothing may reach. */
  async function list(login: keyof typeof logins, loginService: RequestListener, s3Service?: RequestListener) {
    resolvable()
    const home = scratch()
    const seen: string[] = []
    const record =
      (server: string): RequestListener =>
      ({ headers }, response) => {
        seen.push(`${server} ${/Credential=(\w+)/.exec(headers.authorization ?? '')?.[1]}`)
        response.end('<ListBucketResult><Name>backups</Name></ListBucketResult>')
      }
    const [other, s3, service] = await Promise.all(
      [record('other'), s3Service ?? record('s3'), loginService].map(serve),
    )
    const endpoints = Object.entries({ s3, sts: service, sso: service }).map(
      ([id, url]) => `${id} =\n  endpoint_url = ${url}`,
    )
    const config = [
      `[default]\naws_access_key_id=USER\naws_secret_access_key=test\nendpoint_url=${other}`,
      `[profile backup]\n${logins[login].replace('HOME', home)}\nservices=corp`,
      `[services corp]\n${endpoints.join('\n')}`,
    ]
    mkdirSync(join(home, '.aws/sso/cache'), { recursive: true })
    writeFileSync(join(home, '.aws/config'), config.join('\n'))
    writeFileSync(join(home, 'token'), 'test')
    writeFileSync(
      join(home, `.aws/sso/cache/${createHash('sha1').update(startUrl).digest('hex')}.json`),
      JSON.stringify({ accessToken: 'test', expiresAt: '2090-01-01T00:00:00Z' }),
    )
    onTestFinished(() => void vi.unstubAllEnvs())
    for (const variable of Object.keys(process.env)) if (variable.startsWith('AWS_')) vi.stubEnv(variable, undefined)
    vi.stubEnv('HOME', home)
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    vi.stubEnv('AWS_MAX_ATTEMPTS', '1')
    if (place === 'AWS_PROFILE') vi.stubEnv('AWS_PROFILE', 'backup')
    const profile = place === 'AWS_PROFILE' ? undefined : 'backup'
    const options = { bucket: 'backups', prefix: '', region: 'us-east-1', profile, timeouts }
    const store = await createS3Store(options, () => new Date(), { env: {}, warn() {} })
    const error = await Array.fromAsync(store.list('')).then(
      () => undefined,
      error => error,
    )
    return { seen, error, s3, service }
  }

  test.for([
    ['a role', giveRole],
    ['a web identity', giveRole],
    ['SSO', giveSsoRole],
  ] as const)('with %s uses its own endpoints', async ([login, loginService]) => {
    expect(await list(login, loginService)).toMatchObject({ seen: ['s3 ROLE'], error: undefined })
  })

  test.for([
    ['a role', 'STS at URL does not answer'],
    ['a web identity', 'STS at URL does not answer'],
    ['SSO', "SSO at URL can't be reached"],
  ] as const)('with %s names the service that does not answer', async ([login, reason]) => {
    const { error, s3, service = '' } = await list(login, hangUp)

    expect(error.message).toContain(reason.replace('URL', service))
    expect(`${error.message} ${error.suggestion}`).not.toContain(s3)
  })

  test.for([
    [403, 'refused', 'role_arn in ~/.aws/config), its trust policy'],
    [404, 'does not answer as STS does', 'correct the endpoint of STS'],
    [500, 'keeps failing', 'try again later'],
  ] as const)('does not blame the bucket for a %i of STS', async ([status, reason, advice]) => {
    const { error, service } = await list('a role', (_, response) =>
      response.writeHead(status).end('<ErrorResponse><Error><Code>No</Code></Error></ErrorResponse>'),
    )

    expect(error.message).toContain(`role/backup: STS at ${service} ${reason}`)
    expect(error.suggestion).toContain(advice)
    expect(error.kind).not.toBe('not-found')
  })

  test("names the profile's S3 server if that does not answer", async () => {
    const { error, s3 } = await list('a role', giveRole, hangUp)

    expect(error.message).toContain(`can't list: ${s3} does not answer`)
  })
})

test("a server that a variable names gets none of the SDK's checksums, like one in the cluster file", async () => {
  const headerNames: string[] = []
  const url = await serve(async (request, response) => {
    headerNames.push(...Object.keys(request.headers))
    await request.toArray()
    response.writeHead(200, { 'content-length': request.method === 'HEAD' ? 1 : 0, etag: '"1"' }).end()
  })
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('AWS_ENDPOINT_URL_S3', url)
  const credentials = { accessKeyId: 'USER', secretAccessKey: new Secret('test') }
  const options = { bucket: 'backups', prefix: '', region: 'eu-west-1', credentials, timeouts }
  const store = await createS3Store(options, () => new Date(), { env: {}, warn() {} })

  await store.put('one', bytesToStream(Buffer.from('1')))

  expect(headerNames).toContain('authorization')
  expect(headerNames.filter(name => name.includes('checksum'))).toEqual([])
  expect(store.where).toBe('s3://backups')
})
