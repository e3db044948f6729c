// @module-tag extended
// @module-tag long
// Compose files as people write them, on one host: each gets init, a backup, a loss and a restore.
import { appendFileSync, rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { ensureZookeeperImage } from '../../lab/containers/images.ts'
import { loadImage } from '../../lab/containers/members.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, restoreAll, type Site, succeeds, takeBackup } from '../helpers/ensemble-site.ts'
import { abandon, restart } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectExit } from '../helpers/maintenance.ts'
import { operatorOf } from '../helpers/operator.ts'

const image = 'zookeeper:3.8.6'
const outage = ['--accept', 'outage']

describe('on one Docker host', unless(labUnavailable({ s3: false })), () => {
  let site: Site

  beforeAll(async () => {
    site = await openSite(1, { docker: true, system: 'debian-13' })
    await on(loadImage('docker', ensureZookeeperImage('official', '3.8.6')))
  })
  afterAll(() => site?.close())

  const on = (script: string) => onNode(site.lab, 'zk1', script)
  const compose = (words: string, project = 'app') => `cd /srv/${project} && docker compose ${words}`
  const within = (service: string, command: string, project = 'app') =>
    on(compose(`exec -T ${service} bash -c ${shellQuote(command)} 2>&1 || :`, project))
  const zk = (service: string, words: string, project = 'app') =>
    within(
      service,
      `java -XX:TieredStopAtLevel=1 -cp "$(echo /apache-*/lib)/*" org.apache.zookeeper.ZooKeeperMain ${words}`,
      project,
    )
  const untilServing = (service: string, project = 'app') =>
    until(`${service} serves`, 180, async () =>
      /^Mode/m.test(
        await within(service, 'exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && timeout 5 cat <&3', project),
      ),
    )
  const expectData = async (service: string, project = 'app') =>
    expect(await zk(service, 'get /app', project)).toMatch(new RegExp(`^of-${project}$`, 'm'))

  async function write(services: Record<string, object>, project = 'app') {
    const file = JSON.stringify({ services, volumes: { data: {}, log: {} } })
    await on(`mkdir -p /srv/${project} && echo ${shellQuote(file)} >/srv/${project}/docker-compose.yml`)
    await on(compose('up -d', project))
    for (const service of Object.keys(services)) await untilServing(service, project)
  }

  async function start(services: Record<string, object>, project = 'app') {
    onTestFinished(async () => void (await on(compose('down -v', project))))
    await write(services, project)
    expect(await zk(Object.keys(services)[0] ?? '', `create /app of-${project}`, project)).toContain('Created')
  }

  /** Returns an operator who has typed `init --zookeeper TARGET`, and what that has printed. */
  async function init(name: string, target: string, user = site.lab.description.ssh.user) {
    const { identityFile, knownHostsFile } = site.lab.description.ssh
    const operator = operatorOf(site.lab, { name })
    onTestFinished(() => operator.close())
    rmSync(operator.configPath)
    const login = ['--user', user, '--ssh-key', identityFile, '--known-hosts', knownHostsFile]
    const store = ['--name', 'lab', '--store', `${site.store}/${name}`, '--no-encryption']
    const printed = await expectExit(operator, 0, ['init', '--zookeeper', target, ...login, ...store])
    const limit = '{ within: 90s, every: 1s, steady: 0s }'
    appendFileSync(operator.configPath, `patience: { master: ${limit} }\n`)
    // The disk is that of this machine.
    if (printed.includes('1 member')) appendFileSync(operator.configPath, 'checks: { limits: { disk-space: 0 } }\n')
    return { operator, printed }
  }
  const address = () => site.lab.node('zk1').address

  test('three servers are reached through their client ports, also in new containers and without sudo', async () => {
    const servers = [1, 2, 3].map(id => `server.${id}=zoo${id}:2888:3888;2181`).join(' ')
    const toService = (id: number) => ({
      ...{ image, environment: { ZOO_MY_ID: id, ZOO_SERVERS: servers } },
      ...(id === 1 && { ports: ['2181:2181'] }),
    })
    await start({ zoo1: toService(1), zoo2: toService(2), zoo3: toService(3) })
    await on('useradd -m -p "*" -G docker deploy && cp /etc/ssh/authorized_keys/core /etc/ssh/authorized_keys/deploy')
    const { operator, printed } = await init('three', address(), 'deploy')
    expect(printed).toMatch(/3 servers.*several members share one host.*may start empty/)
    await expectExit(operator, 0, ['check'])
    await succeeds(operator, 'backup')

    await on(compose('down -v'))
    expect(await expectExit(operator, 3, ['check'])).toContain('zookeeper-quorum')
    await on(compose('up -d'))
    for (const id of [1, 2, 3]) await untilServing(`zoo${id}`)
    await succeeds(operator, ...restoreAll('latest'))

    await expectData('zoo3')
  })

  test('of two servers without a published port, the named one is restarted and restored', async () => {
    const services = { zk: { image, restart: 'always', volumes: ['data:/data', 'log:/datalog'] } }
    await start(services, 'other')
    await start(services)
    const name = (await on("docker ps --filter name=app --format '{{.Names}}'")).trim()
    await expect(init('neither', address())).rejects.toThrow(/CONTAINER/)
    const { operator } = await init('unpublished', `${address()}:${name}`)
    expect(await expectExit(operator, 0, ['check'])).not.toMatch(/unknown|FAILED/)
    await takeBackup(operator)
    expect(await expectExit(operator, 0, restart('zk1', ...outage))).not.toMatch(/left out|not tried on/)

    await zk('zk', 'delete /app')
    await write({ zk: { ...services.zk, container_name: 'renamed' } })
    await succeeds(operator, ...restoreAll('latest'))
    await expectData('zk')
    await expectData('zk', 'other')

    await on(compose('down'))
    expect(await expectExit(operator, 3, ['check'])).toContain(`there is no container ${name}`)
    expect(await expectExit(operator, 10, restoreAll('latest'))).toContain('docker compose up -d')
    expect((await operator.dcosctl(['status'])).stdout).toContain('has no container')
  })

  test('a command on anonymous volumes is refused, and the advice moves the data', async () => {
    const service = { image, ports: ['2181:2181'], container_name: 'zk' }
    await start({ zk: service })
    const { operator } = await init('moved', address())
    const recreate = restart('zk1', '--install-command', compose('down && docker compose up -d'), ...outage)

    const refusal = await expectExit(operator, 10, recreate)
    await on(/-- '(mkdir .*?)'/.exec(refusal)?.[1] ?? 'false')
    await on('docker rm zk')
    await write({ zk: { ...service, volumes: refusal.match(/\/srv\/zk-volumes\/\w+:\/\w+/g) } })
    await expectData('zk')

    await expectExit(operator, 0, recreate)
    await expectData('zk')
  })

  test('a unit with `docker start` is trusted only while it keeps its container', async () => {
    const create = `/usr/bin/docker create --name zk ${image}`
    async function startBy(...lines: string[]) {
      const unit = ['[Service]', ...lines, 'ExecStart=/usr/bin/docker start -a zk', 'ExecStop=/usr/bin/docker stop zk']
      await on(`echo ${shellQuote(unit.join('\n'))} >/etc/systemd/system/zk.service
        systemctl daemon-reload && systemctl restart zk`)
      const srvr =
        "docker exec zk bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && timeout 5 cat <&3' || :"
      await until('it serves', 180, async () => /^Mode/m.test(await on(srvr)))
    }
    onTestFinished(async () => void (await on('systemctl stop zk; docker rm -f zk')))
    await on(`${create} && sleep 1`)
    await startBy()
    const { operator } = await init('of-unit', address())
    expect(await expectExit(operator, 0, ['check', 'zookeeper-unit'])).toContain('healthy zookeeper-unit')

    await startBy('ExecStartPre=/usr/bin/docker rm -f zk', `ExecStartPre=${create}`)

    expect(await expectExit(operator, 0, ['check'])).toMatch(/zk.service may recreate the container.*docker pause zk/)
  })

  test('a server that an accepted command has emptied is stopped, and the printed restore brings it back', async () => {
    await start({ zk: { image, ports: ['2181:2181'], container_name: 'zk', restart: 'always' } })
    const { operator } = await init('emptied', address())
    const command = ['--install-command', compose('down -v && docker compose up -d'), '--accept', 'anonymous-volumes']

    const paused = await expectExit(operator, 20, restart('zk1', ...command, ...outage))
    expect(paused).toMatch(/without its data.*dcosctl restore latest --only zookeeper/)
    expect(paused).not.toContain('node restart')
    expect(await on("docker inspect -f '{{.State.Status}}' zk")).toContain('exited')
    await expectExit(operator, 0, abandon)
    await succeeds(operator, ...restoreAll('latest'))

    await expectData('zk')
    expect(await on("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' zk")).toContain('always')
  })
})
