// Real Kafka brokers on plain hosts of a lab, one on each, and a client for them.
import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { until } from '../deadline.ts'
import type { Ensemble } from '../ensemble/ensemble.ts'
import { asRoot, copyFiles } from '../ensemble/install.ts'
import type { LabHost } from '../lab.ts'
import { ensureKafkaJars } from './kafka-jars.ts'

const home = '/opt/kafka'
const logFile = '/var/log/kafka.log'
const java = `/usr/bin/java -Xmx300m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${home}:${home}/*'`
export const kafkaLogDir = '/var/lib/kafka'

/** Installs and starts it. A broker's id is the place of its host among `names`, from 1. */
export async function startKafka(ensemble: Ensemble, names: readonly string[], chroot = '/kafka'): Promise<Kafka> {
  const kafka = new Kafka(names.map(name => ensemble.lab.node(name)))
  const servers = ensemble.hosts.map(({ address }) => `${address}:${ensemble.layout.clientPort}`).join(',')
  await Promise.all(kafka.hosts.map((host, at) => installBroker(host, at + 1, servers + chroot, names.length)))
  await kafka.start()
  return kafka
}

async function installBroker(host: LabHost, id: number, zookeeper: string, brokers: number): Promise<void> {
  copyFiles(ensureKafkaJars(), host, home)
  copyFileSync(join(import.meta.dirname, 'KafkaClient.java'), join(host.disk, home, 'KafkaClient.java'))
  const settings = {
    'broker.id': id,
    listeners: `PLAINTEXT://${host.address}:9092`,
    'log.dirs': kafkaLogDir,
    'zookeeper.connect': zookeeper,
    'zookeeper.session.timeout.ms': 8000,
    'zookeeper.connection.timeout.ms': 30_000,
    'auto.create.topics.enable': false,
    'auto.leader.rebalance.enable': false,
    'offsets.topic.num.partitions': 2,
    'offsets.topic.replication.factor': brokers,
    'log.cleaner.dedupe.buffer.size': 2_000_000,
    // Old messages are deleted within seconds of a start, so that a test sees it.
    'log.initial.task.delay.ms': 1000,
    'log.retention.check.interval.ms': 1000,
    'controlled.shutdown.max.retries': 1,
  }
  const write = (path: string, lines: readonly string[]) =>
    writeFileSync(join(host.disk, path), `${lines.join('\n')}\n`)
  write(
    `${home}/server.properties`,
    Object.entries(settings).map(([key, value]) => `${key}=${value}`),
  )
  write('/etc/systemd/system/kafka.service', [
    '[Service]',
    `ExecStart=${java} kafka.Kafka ${home}/server.properties`,
    `StandardError=append:${logFile}`,
    'SuccessExitStatus=143',
    'TimeoutStopSec=30',
  ])
  const compile = `${java} -m jdk.compiler/com.sun.tools.javac.Main -cp ${home}/kafka-clients-*.jar ${home}/KafkaClient.java`
  await asRoot(host, `systemctl daemon-reload; ${id === 1 ? compile : ''}`)
}

export class Kafka {
  readonly hosts: readonly LabHost[]
  readonly ids: readonly number[]

  constructor(hosts: readonly LabHost[]) {
    this.hosts = hosts
    this.ids = hosts.map((_, at) => at + 1)
  }

  async start(ids = this.ids): Promise<void> {
    await Promise.all(
      ids.map(async id => {
        const host = this.#host(id)
        await asRoot(host, `: >${logFile}; systemctl start kafka`)
        const look = `grep -q 'KafkaServer id=${id}] started' ${logFile} && echo started || systemctl -q is-active kafka || { tail -n 30 ${logFile} >&2; exit 1; }`
        await until(`broker ${id} has started`, 90, async () => (await asRoot(host, look)) !== '', 500)
      }),
    )
  }

  /** Stops them one after the other, so that each hands its partitions over. */
  async stop(ids = this.ids): Promise<void> {
    for (const id of ids) await asRoot(this.#host(id), 'systemctl stop kafka')
  }

  async kill(ids = this.ids): Promise<void> {
    const script = 'systemctl kill -s KILL kafka || true; systemctl stop kafka'
    await Promise.all(ids.map(id => asRoot(this.#host(id), script)))
  }

  /** Runs commands of KafkaClient.java, and returns the answer to each. Throws if one fails. */
  async run(...commands: readonly string[]): Promise<readonly string[]> {
    const servers = this.hosts.map(({ address }) => `${address}:9092`).join(',')
    const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'
    const line = `${java} ${quiet} KafkaClient ${servers} ${commands.map(shellQuote).join(' ')}`
    return (await asRoot(this.#host(1), line)).split('\n').slice(0, -1)
  }

  #host(id: number): LabHost {
    const host = this.hosts[id - 1]
    if (!host) throw new Error(`there is no broker ${id}`)
    return host
  }
}
