// Each row sets up a company's rule, types the first commands, follows the printed advice to the letter, and ends with a backup that restores.
// The SDK always finds a key for a server of this test, also in the trial of a schedule, so it never looks for a metadata service.
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type RequestListener, request, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { dirname } from 'node:path'
import { ACL, createClient } from 'node-zookeeper-client'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type Lab, labUnavailable } from '../../lab/lab.ts'
import { servedTree, writeTo } from '../../lab/load/load.ts'
import { create, remove } from '../../lab/load/writer.ts'
import { startEnsemble as startOnLoopback } from '../../unit/clients/zookeeper/ensemble.ts'
import { minios, startRealServer } from '../../unit/store/real-servers.ts'
import { makeCertificate } from '../../utils/certificates.ts'
import { condaMissing } from '../../utils/conda.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { type S3Double, startS3Double } from '../../utils/s3-double/s3-double.ts'
import { extendedUnless } from '../../utils/sampling.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { ObedientOperator } from '../helpers/obedient-operator.ts'

/** A ZooKeeper with one valuable znode, and the operator who backs it up. */
interface Company {
  readonly operator: ObedientOperator
  /** The flags of `init` that name the ZooKeeper. */
  readonly target: string
  lose(): Promise<unknown>
  read(): Promise<string | undefined>
}

interface Row<C> {
  readonly rule: string
  readonly isInCi?: true
  readonly whyNot?: string | undefined
  /** All that the operator is told to type, in its order. */
  readonly advice: readonly (string | RegExp)[]
  /** Returns the operator who restores, if that is another one. */
  play(company: C): Promise<unknown>
}

const [valuable, treasure] = ['/load/settings', 'what the company needs']
const schedule = "sudo dcosctl backup schedule --cron '0 4 * * *' --system cron --confirm t"
const [, minio = expect.unreachable()] = minios
const needsMinio = condaMissing(minio) ?? notInstalled(['curl'])

const bucketRows: readonly Row<OnLoopback>[] = [
  {
    rule: 'a key is limited to one prefix of a shared bucket',
    whyNot: needsMinio,
    advice: [],
    async play(company) {
      const { operator } = company
      const ownPrefix = { StringLike: { 's3:prefix': 'team/*' } }
      const { endpoint, key } = await minioWithPolicy([
        allow(['GetObject', 'PutObject', 'DeleteObject'], 'ready/team/*'),
        { ...allow(['ListBucket'], 'ready'), Condition: ownPrefix },
      ])
      operator.write('.aws/credentials', profile('default', key))
      await init(company, `s3://ready/team --endpoint ${endpoint}`)
      await operator.insist('dcosctl backup')
    },
  },
  {
    rule: "the backup's key may not delete, and another host prunes",
    isInCi: true,
    whyNot: needsMinio,
    advice: [/^'ssh-ed25519 \S+'$/],
    async play(company) {
      const { operator } = company
      const { endpoint, key, admin } = await minioWithPolicy([allow(['*'], '*'), deny('DeleteObject')])
      operator.write('.aws/credentials', profile('default', key))
      await init(company, `s3://ready --endpoint ${endpoint}`)
      operator.set('retention', { keep: { last: 1 } })
      for (const _ of [1, 2]) await operator.insist('dcosctl backup')
      const pruner = new ObedientOperator({ colleague: operator })
      pruner.write('.aws/credentials', profile('default', admin))
      pruner.write('dcosctl.yaml', operator.read('dcosctl.yaml'))

      expect(await pruner.insist('dcosctl backup prune --quiet')).toContain('(exit 3)')

      expect(await listBackups(operator)).toHaveLength(1)
      return pruner
    },
  },
  {
    rule: "the key is in a profile, and cron lacks the shell's variables",
    isInCi: true,
    advice: ['profile: NAME'],
    async play(company) {
      const { operator } = company
      const double = await s3Double()
      const otherAccount = { accessKey: 'OTHERKEY', secretKey: 'other' }
      operator.write('.aws/credentials', profile('default', otherAccount) + profile('backup', double))
      operator.env.AWS_PROFILE = operator.knows.NAME = 'backup'
      await init(company, `s3://backups --endpoint ${double.endpoint}`)

      const refusal = await operator.insist(schedule)

      expect(refusal).toContain('the schedule has only HOME and PATH')
      expect(refusal).not.toContain('AWS_ACCESS_KEY_ID')
      await operator.night()
    },
  },
  ...(
    [
      ['any encryption', { Null: { 's3:x-amz-server-side-encryption': 'true' } }, 'serverSide: AES256'],
      [
        'KMS',
        { StringNotEquals: { 's3:x-amz-server-side-encryption': 'aws:kms' } },
        /^serverSide: { kmsKey: \S*k1'? }$/,
      ],
    ] as const
  ).map(
    ([what, Condition, setting]): Row<OnLoopback> => ({
      rule: `the policy of the store and its copy demands ${what} by the server`,
      ...(what === 'KMS' && { isInCi: true }),
      whyNot: needsMinio,
      advice: [setting, setting],
      async play(company) {
        const { operator } = company
        const { endpoint, key } = await minioWithPolicy([allow(['*'], '*'), { ...deny('PutObject'), Condition }])
        operator.write('.aws/credentials', profile('default', key))
        await init(company, `s3://ready/main --endpoint ${endpoint}`)
        await operator.insist('dcosctl backup')
        operator.set('copies.offsite.s3', { bucket: 'ready', prefix: 'offsite', endpoint })
        await operator.insist('dcosctl backup')
        await operator.succeed('dcosctl backup verify --store offsite')
      },
    }),
  ),
  {
    rule: 'a lifecycle rule moves old backups to Glacier',
    advice: [],
    async play(company) {
      const { operator } = company
      const double = await initWithDouble(company)
      for (const _ of [1, 2]) await operator.insist('dcosctl backup')
      const [old = '', newest] = await listBackups(operator)
      double.archive(old)

      const [advised = ''] = /dcosctl backup remove .*/.exec(await operator.succeed('dcosctl backup list')) ?? []
      await operator.succeed(`${advised.replace('NAME', old).replace('…', 'too old')} --confirm t`)

      expect(await listBackups(operator)).toEqual([newest])
    },
  },
  {
    rule: "a role's credentials expire during an upload",
    advice: [],
    async play(company) {
      const { operator } = company
      const double = await s3Double()
      let [issued, expiredUpTo, parts] = [0, 0, 0]
      const sts = await listen(createServer(), (_, answer) => answer.end(assumeRoleAnswer(double, `token-${++issued}`)))
      const expiry: RequestListener = (asked, answer) => {
        if (asked.url?.includes('partNumber=') && ++parts === 2) expiredUpTo = issued
        if (Number(String(asked.headers['x-amz-security-token']).replace('token-', '')) > expiredUpTo)
          return relayTo(double)(asked, answer)
        afterBody(asked, () => answer.writeHead(400).end('<Error><Code>ExpiredToken</Code></Error>'))
      }
      operator.env.AWS_ENDPOINT_URL_STS = `http://${sts}`
      operator.write('.aws/credentials', profile('person', { accessKey: 'PERSON', secretKey: 'only for STS' }))
      operator.write(
        '.aws/config',
        '[default]\nrole_arn=arn:aws:iam::123456789012:role/backup\nsource_profile=person\n',
      )
      for (let index = 0; index < 14; index++) await company.create(`/load/large-${index}`, randomBytes(900_000))
      await init(company, `s3://backups --endpoint http://${await listen(createServer(), expiry)}`)

      await operator.insist('dcosctl backup')

      expect(expiredUpTo).toBeGreaterThan(0)
      expect(double.requests.filter(({ operation }) => operation === 'CreateMultipartUpload')).toHaveLength(1)
    },
  },
  {
    rule: 'credentials come from a credential_process',
    advice: [],
    async play(company) {
      const { operator } = company
      const { endpoint, accessKey, secretKey } = await s3Double()
      const key = JSON.stringify({ Version: 1, AccessKeyId: accessKey, SecretAccessKey: secretKey })
      const program = operator.write('bin/vault', `#!/bin/sh\necho '${key}'\n`, 0o755)
      operator.write('.aws/config', '[default]\ncredential_process=vault\n')
      await init(company, `s3://backups --endpoint ${endpoint}`)
      await operator.insist('dcosctl backup')

      // Not through a schedule, whose trial would drop AWS_EC2_METADATA_DISABLED.
      const { stderr } = await operator.type(
        `PATH=${dirname(process.execPath)}:/usr/bin:/bin "$(command -v dcosctl)" backup list`,
      )
      expect(stderr).toContain('credential_process, give it its whole path')
      operator.write('.aws/config', `[default]\ncredential_process=${program}\n`)

      await operator.insist(schedule)
      await operator.night()
    },
  },
  {
    rule: "the store's certificate is from the company's own CA, under cron",
    isInCi: true,
    advice: ['NODE_EXTRA_CA_CERTS=/path/to/ca.pem'],
    async play(company) {
      const { operator } = company
      const double = await s3Double()
      const ca = makeCertificate(operator.home, 'ca')
      const pem = readFileSync(makeCertificate(operator.home, 's3', ca, 'IP:127.0.0.1').both)
      const address = await listen(createTlsServer({ key: pem, cert: pem }), relayTo(double))
      operator.write('.aws/credentials', profile('default', double))
      operator.env.NODE_EXTRA_CA_CERTS = operator.knows['/path/to/ca.pem'] = ca.cert
      await init(company, `s3://backups --endpoint https://${address}`)

      await operator.insist(schedule)
      await operator.night()
    },
  },
  {
    rule: 'the store throttles',
    advice: [],
    async play(company) {
      const double = await initWithDouble(company)
      for (const on of ['PutObject', 'HeadObject', 'GetObject', 'ListObjectsV2', 'DeleteObjects'] as const)
        double.inject({ fault: { name: 'slow-down' }, on, times: 2 })

      await company.operator.insist(schedule.replace('sudo ', ''))
      for (const key of ['zookeeper', 'manifest.json']) double.inject({ fault: { name: 'slow-down' }, key, times: 3 })
      await company.operator.night()

      expect(double.requests.filter(({ status }) => status === 503).length).toBeGreaterThan(10)
    },
  },
]

const loginRows: readonly Row<OnLab>[] = [
  {
    rule: 'the way leads through a ProxyCommand in an included file',
    advice: [],
    async play(company) {
      const { operator, address, login, hostKeys } = company
      // Nothing listens on that port, so there is no direct way. The node is its own bastion.
      operator.write('.ssh/known_hosts', hostKeys + hostKeys.replaceAll(address, `[${address}]:2222`))
      operator.write('.ssh/config', 'Include conf.d/*\n')
      const proxy = 'Port 2222\nProxyCommand ssh -W 127.0.0.1:22 bastion'
      operator.write('.ssh/conf.d/company', `Host bastion\nHostName ${address}\nHost * !bastion\n${proxy}\n${login}`)
      await backUpByHandAndAtNight(company)
    },
  },
  {
    rule: 'the nodes accept only SSH certificates',
    advice: [],
    async play(company) {
      const { operator, lab } = company
      const { user } = lab.description.ssh
      await operator.succeed(`ssh-keygen -qt ed25519 -N '' -f authority && ssh-keygen -qt ecdsa -N '' -f .ssh/id_ecdsa`)
      await operator.succeed(`ssh-keygen -qs authority -I ops -n ${user} -V -5m:+2d .ssh/id_ecdsa.pub`)
      operator.write('.ssh/config', `User ${user}\n`)
      const settings = 'TrustedUserCAKeys /etc/ssh/authority.pub\nAuthorizedKeysFile none'
      await lab.node('zk1').exec(`echo '${operator.read('authority.pub')}' >/etc/ssh/authority.pub
        echo '${settings}' >/etc/ssh/sshd_config.d/00-company.conf && systemctl reload ssh`)
      await backUpByHandAndAtNight(company)
    },
  },
  {
    rule: 'sudo has requiretty',
    advice: [/!requiretty/],
    async play(company) {
      await company.lab.node('zk1').exec('echo Defaults requiretty >/etc/sudoers.d/company')
      await backUpByHandAndAtNight(company)
    },
  },
  {
    rule: 'known_hosts is hashed, and has several types of keys',
    advice: [],
    async play(company) {
      const { operator, address } = company
      await operator.succeed(`ssh-keyscan -H ${address} >.ssh/known_hosts`)
      expect(operator.read('.ssh/known_hosts')).not.toContain(address)
      await backUpByHandAndAtNight(company)
    },
  },
]

function playAll<C extends Company>(rows: readonly Row<C>[], found: () => Promise<C>): void {
  for (const { rule, isInCi = false, whyNot, advice, play } of rows)
    test(rule, { ...unless(labUnavailable({ s3: false }) ?? whyNot), ...extendedUnless(isInCi) }, async () => {
      const company = await found()
      const other = await play(company)
      const restorer = other instanceof ObedientOperator ? other : company.operator
      await company.lose()

      await restorer.succeed(`dcosctl restore latest --only path:${valuable} --confirm t`)

      expect(await company.read()).toBe(treasure)
      expect(restorer.followed).toEqual(advice.map(one => (typeof one === 'string' ? one : expect.stringMatching(one))))
    })
}

playAll(bucketRows, foundOnLoopback)
playAll(loginRows, foundOnLab)

async function init({ operator, target }: Company, store: string): Promise<void> {
  await operator.insist(`dcosctl init ${target} --name t --store ${store} --no-encryption`)
  // A store that refuses would be asked again for minutes, and the disks are those of this machine.
  operator.set('patience.cluster', { within: '2s', every: '1s', steady: '0s' })
  operator.set('checks.limits', { 'disk-space': 0 })
}

const listBackups = async (operator: ObedientOperator): Promise<readonly string[]> =>
  [...new Set((await operator.succeed('dcosctl backup list')).match(/\d{4}-\d\d-\d\dT\d{6}Z-\w{4}/g))].toSorted()

// Buckets

type OnLoopback = Awaited<ReturnType<typeof foundOnLoopback>>

let zookeeper: ReturnType<typeof startOnLoopback> | undefined
afterAll(async () => (await zookeeper)?.stop())

/** Each company has a chroot of one server. */
async function foundOnLoopback() {
  zookeeper ??= startOnLoopback({ members: 1, tickTime: 2000, maxSessionTimeoutMs: hangLimitMs, heapMb: 128 })
  const [{ port } = expect.unreachable()] = (await zookeeper).members
  const chroot = `/${randomBytes(4).toString('hex')}`
  const client = createClient(`127.0.0.1:${port}`, { sessionTimeout: hangLimitMs, retries: 0 })
  client.connect()
  onTestFinished(() => client.close())
  const ask = <T>(call: (done: (error: unknown, value?: T) => void) => void) =>
    new Promise<T | undefined>((resolve, reject) => call((error, value) => (error ? reject(error) : resolve(value))))
  const make = (path: string, data: Buffer) =>
    ask(done => client.create(chroot + path, data, ACL.OPEN_ACL_UNSAFE, 0, done))
  for (const path of ['', '/load', valuable]) await make(path, Buffer.from(treasure))
  return {
    operator: new ObedientOperator(),
    target: `--connect 127.0.0.1:${port}${chroot}`,
    create: make,
    lose: () => ask(done => client.remove(chroot + valuable, -1, done)),
    read: async () => String(await ask(done => client.getData(chroot + valuable, done))),
  }
}

interface Key {
  readonly accessKey: string
  readonly secretKey: string
  readonly token?: string
}

const profile = (name: string, { accessKey, secretKey, token }: Key): string =>
  `[${name}]\naws_access_key_id=${accessKey}\naws_secret_access_key=${secretKey}\n${token ? `aws_session_token=${token}\n` : ''}`

const allow = (actions: readonly string[], resource: string) => ({
  Effect: 'Allow',
  Action: actions.map(action => `s3:${action}`),
  Resource: [`arn:aws:s3:::${resource}`],
})
const deny = (action: string) => ({ ...allow([action], '*'), Effect: 'Deny' })

/** Starts a real MinIO with the bucket `ready`, and gets a key with this policy from its STS. */
async function minioWithPolicy(Statement: readonly object[]) {
  const admin = await startRealServer(minio)
  onTestFinished(() => admin.stop())
  const { endpoint, accessKey, secretKey } = admin
  const Policy = JSON.stringify({ Version: '2012-10-17', Statement })
  const form = String(new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }))
  const login = ['--aws-sigv4', 'aws:amz:us-east-1:sts', '--user', `${accessKey}:${secretKey}`]
  const answer = String(execFileSync('curl', ['-sS', '--noproxy', '*', ...login, '--data', form, `${endpoint}/`]))
  const field = (name: string) => new RegExp(`<${name}>(.*?)<`).exec(answer)?.[1] ?? expect.unreachable(answer)
  const key = { accessKey: field('AccessKeyId'), secretKey: field('SecretAccessKey'), token: field('SessionToken') }
  return { endpoint, key, admin }
}

async function s3Double(): Promise<S3Double> {
  const double = await startS3Double()
  onTestFinished(() => double.stop())
  return double
}

async function initWithDouble(company: Company): Promise<S3Double> {
  const double = await s3Double()
  company.operator.write('.aws/credentials', profile('default', double))
  await init(company, `s3://backups --endpoint ${double.endpoint}`)
  return double
}

/** Returns its address on loopback. */
async function listen(server: Server, serve: RequestListener): Promise<string> {
  await once(server.on('request', serve).listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

const afterBody = (asked: IncomingMessage, then: () => void): void => void asked.on('end', then).resume()

const relayTo =
  ({ endpoint }: S3Double): RequestListener =>
  (asked, answer) => {
    const relayed = request(endpoint + asked.url, { method: asked.method, headers: asked.headers }, response =>
      response.pipe(answer.writeHead(response.statusCode ?? 502, response.headers)),
    )
    asked.pipe(relayed.on('error', () => answer.destroy()))
  }

/** The answer of the double of STS. It promises an hour, so that the SDK does not renew the key by itself. */
const assumeRoleAnswer = ({ addAccessKey, secretKey }: S3Double, token: string): string =>
  `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>${addAccessKey()}</AccessKeyId><SecretAccessKey>${secretKey}</SecretAccessKey>
<SessionToken>${token}</SessionToken><Expiration>${new Date(Date.now() + 3_600_000).toISOString()}</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`

// Logins

interface OnLab extends Company {
  readonly lab: Lab
  readonly address: string
  /** The lines of ssh_config with the user and the key. */
  readonly login: string
  /** The node's lines of known_hosts. */
  readonly hostKeys: string
}

/** Each company has a lab of one host, with a real sshd and sudo. The operator can log in with `ssh`. */
async function foundOnLab(): Promise<OnLab> {
  const site = await openSite(1)
  onTestFinished(() => site.close())
  const { lab } = site
  const ensemble = await startEnsemble(lab, ['zk1'], { version: 'debian', settings: ['forceSync=no'] })
  await writeTo(ensemble, create('/load'), create(valuable, treasure))
  const { address } = lab.node('zk1')
  const { user, identityFile, knownHostsFile } = lab.description.ssh
  const login = `Host *\nUser ${user}\nIdentityFile ${identityFile}\n`
  const hostKeys = readFileSync(knownHostsFile, 'utf8')
  const operator = new ObedientOperator({ lab })
  operator.write('.ssh/config', login)
  operator.write('.ssh/known_hosts', hostKeys)
  return {
    ...{ operator, lab, address, login, hostKeys },
    target: `--zookeeper ${address}`,
    lose: () => writeTo(ensemble, remove(valuable)),
    read: async () => (await servedTree(ensemble)).get(valuable)?.data,
  }
}

async function backUpByHandAndAtNight(company: Company): Promise<void> {
  await init(company, 'store')
  await company.operator.insist('dcosctl backup')
  await company.operator.insist(schedule)
  await company.operator.night()
}
