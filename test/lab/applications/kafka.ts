// Real Kafka brokers on plain hosts of a lab, one on each, and a client for them.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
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
export function startKafka(ensemble: Ensemble, names: readonly string[], chroot = '/kafka'): Promise<Kafka> {
  const servers = ensemble.hosts.map(({ address }) => `${address}:${ensemble.layout.clientPort}`).join(',')
  return startKafkaOn(
    names.map(name => ensemble.lab.node(name)),
    servers + chroot,
  )
}

/** Like `startKafka`, with any ZooKeeper, such as that of the masters. */
export async function startKafkaOn(hosts: readonly LabHost[], connectionString: string): Promise<Kafka> {
  const kafka = new Kafka(hosts)
  await Promise.all(hosts.map((host, at) => installBroker(host, at + 1, connectionString, hosts.length)))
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
    '[Install]',
    'WantedBy=multi-user.target',
  ])
  const compile = `${java} -m jdk.compiler/com.sun.tools.javac.Main -cp ${home}/kafka-clients-*.jar ${home}/KafkaClient.java`
  await asRoot(host, `systemctl daemon-reload; ${id === 1 ? compile : ''}`)
}

export interface Producer {
  /** Reads the topic, and returns the acknowledged messages that it lacks. Throws if a message was ever refused. */
  stop(): Promise<{ readonly acknowledged: number; readonly unread: readonly string[] }>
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
    return (await asRoot(this.#host(1), this.#clientLine(commands))).split('\n').slice(0, -1)
  }

  /** Sends ten messages a second to a topic that exists, and ends once some are acknowledged. */
  async startProducer(topic: string): Promise<Producer> {
    const host = this.#host(1)
    const unit = `lab-producer-${Date.now()}`
    const [output, stopFile] = [`/var/lib/lab/${unit}.out`, `/var/lib/lab/${unit}.stop`]
    const line = `exec ${this.#clientLine([`produce:${topic}:${stopFile}`])} >>${output}`
    await asRoot(host, `: >${output}; systemd-run --quiet --unit=${unit} sh -c ${shellQuote(line)}`)
    const lines = () => readFileSync(join(host.disk, output), 'utf8').split('\n').slice(0, -1)
    const untilMore = async () => {
      const wanted = lines().length + 10
      const expectRunning = `systemctl is-active ${unit} || { journalctl -u ${unit} -n 30 >&2; false; }`
      const look = async () => lines().length >= wanted || void (await asRoot(host, expectRunning))
      await until('Kafka acknowledges more messages', 90, look, 500)
    }
    await untilMore()
    return {
      stop: async () => {
        await untilMore()
        await asRoot(host, `touch ${stopFile}`)
        await until('the producer stops', 90, () => lines().at(-1) === 'stopped', 200)
        const acknowledged = lines().slice(0, -1)
        const [texts = ''] = await this.run(`read:${topic}`)
        const read = new Set(texts.split(' '))
        return { acknowledged: acknowledged.length, unread: acknowledged.filter(text => !read.has(text)) }
      },
    }
  }

  #clientLine(commands: readonly string[]): string {
    const servers = this.hosts.map(({ address }) => `${address}:9092`).join(',')
    const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'
    return `${java} ${quiet} KafkaClient ${servers} ${commands.map(shellQuote).join(' ')}`
  }

  #host(id: number): LabHost {
    const host = this.hosts[id - 1]
    if (!host) throw new Error(`there is no broker ${id}`)
    return host
  }
}
