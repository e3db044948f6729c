// `--verbose` and the log that a run keeps, on a cluster where every kind of secret is in use.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('the debug log', unless(labUnavailable()), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-debug-log-'))
  const ageKey = join(folder, 'age.key')
  const hidden = { digest: 'digest-password', hook: 'webhook-path', ping: 'ping-query', argument: 'an-argument' }
  let lab: Lab
  let operator: Operator
  let receiver: ReturnType<Lab['spawn']>
  let printed = ''

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 1 })
    receiver = lab.spawn(
      [process.execPath, join(import.meta.dirname, '../programs/receiver.ts'), '127.0.0.1', '8099'],
      {
        stdio: 'pipe',
      },
    )
    if (receiver.stdout) await once(receiver.stdout, 'data')
    execFileSync('age-keygen', ['-o', ageKey], { stdio: 'ignore' })
    const { user, password } = lab.description.ssh.asks
    operator = operatorOf(lab, {
      file: {
        ssh: { ...clusterFileOf(lab, folder).ssh, user, sudoPassword: { env: 'SUDO_PASSWORD' } },
        zookeeper: { sessionTimeout: '8s', auth: { env: 'ZOOKEEPER_AUTH' } },
        encryption: [execFileSync('age-keygen', ['-y', ageKey], { encoding: 'utf8' }).trim()],
        notify: {
          webhook: { url: `http://127.0.0.1:8099/${hidden.hook}`, on: ['start', 'success'] },
          ping: { url: `http://me:${hidden.ping}@127.0.0.1:8099/?${hidden.ping}` },
        },
      },
      env: { SUDO_PASSWORD: password, ZOOKEEPER_AUTH: `operator:${hidden.digest}` },
    })
    await untilWell(operator)
  })

  afterAll(async () => {
    receiver?.kill()
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  async function dcosctl(args: readonly string[], env = {}) {
    const ended = await operator.dcosctl(args, { env })
    expect(ended.exit, `${args.join(' ')}\n${ended.stdout}${ended.stderr}`).toBe(0)
    printed += ended.stderr
    return ended
  }
  const fileOf = (run: string, name: string) => join(operator.stateHome, 'dcosctl', 'lab', 'runs', run, name)
  const kindsIn = (log: string) => [...new Set(log.match(/(?<=^\S+Z \S+ +)\w+/gm))].toSorted()

  test('check and --plan print it, and keep nothing', async () => {
    const files = () => readdirSync(operator.stateHome, { recursive: true })
    const before = files()

    const check = await dcosctl(['check', '--verbose', '--json'])
    const plan = await dcosctl(['backup', '--plan'], { DCOSCTL_DEBUG: '1' })

    expect(() => JSON.parse(check.stdout)).not.toThrow()
    expect(check.stderr).toMatch(/^[\d:.]+Z m1 +script +\d+m?s identifying the node: exit 0$/m)
    expect(kindsIn(plan.stderr)).toEqual(expect.arrayContaining(['http', 'login', 'script', 'zk']))
    expect(files()).toEqual(before)
  })

  test('a run keeps it also where it prints nothing, and support includes it', async () => {
    expect((await dcosctl(['backup'])).stderr).toBe('')
    const [run = ''] = operator.runs()
    expect(readFileSync(fileOf(run, 'debug.log'), 'utf8')).toMatch(/ session with \d+ requests: closed\n/)
    expect(statSync(fileOf(run, 'debug.log')).mode & 0o777).toBe(0o600)
    expect(kindsIn(readFileSync(fileOf(run, 'debug.log'), 'utf8'))).toEqual([
      'http',
      'login',
      'run',
      'script',
      'store',
      'zk',
    ])

    const { file } = JSON.parse((await dcosctl(['support', '--verbose', '--json', '--out', folder])).stdout)

    const unpack = 'age -d -i "$0" "$1" | tar --zstd -xO --wildcards "*/$2.log"'
    expect(execFileSync('sh', ['-c', unpack, ageKey, file, run], { encoding: 'utf8' })).toContain(
      'identifying the node',
    )
  })

  test('it is allowed beside a plan file, and belongs to the command behind --', async () => {
    const plan = join(folder, 'plan.json')
    const restore = ['restore', 'latest', '--only', 'path:/marathon', '--into', '/copy', '--age-identity', ageKey]
    await dcosctl([...restore, '--plan', '--out', plan, '--verbose'])

    expect((await dcosctl(['restore', plan, '--confirm', 'lab', '--verbose'])).stderr).toMatch(
      / zk .* batch of \d+ requests: closed/,
    )
    expect(kindsIn((await dcosctl(['node', 'exec', 'm1', '--', 'true', '--verbose'])).stderr)).toEqual([])
  })

  test('no secret is printed or kept', async () => {
    expect((await dcosctl(['backup', '--verbose'])).stderr).toContain("POST to a notification's address: 200")
    await dcosctl(['backup', 'verify', 'latest', '--age-identity', ageKey, '--verbose'])
    await dcosctl(['node', 'exec', 'm1', '--sudo', '--verbose', '--', 'true', hidden.argument])
    const read = (path: string) => readFileSync(path, 'utf8')
    const { ssh, s3 } = lab.description
    const secrets = [
      ...Object.values(hidden),
      ssh.asks.password,
      ...(s3 ? [s3.secretKey, s3.accessKey] : []),
      ...read(ssh.identityFile).split('\n').slice(2, -2),
      /AGE-SECRET-KEY-\w+/.exec(read(ageKey))?.[0],
      // With it, anybody could act as the holder of the lock.
      JSON.parse(read(fileOf(operator.runs()[1] ?? '', 'session.json'))).password,
      'Signature=',
    ]

    const all = printed + operator.runs().map(run => read(fileOf(run, 'debug.log')))

    expect(secrets.filter(secret => !secret || all.includes(secret))).toEqual([])
  })
})
