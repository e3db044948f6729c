// The ways in which the lab sets up a ZooKeeper server, and the text of its files.
import { z } from 'zod'
import type { NodeSpec } from '../topology.ts'
import { releases } from '../zookeeper-releases.ts'

export const layoutSchema = z
  .object({
    /** A release is a folder of jars; `debian` are the jars of Debian's package. */
    version: z.enum([...releases, 'debian']).default('3.9.5'),
    /** `zookeeperd` and `zkServer.sh` install Debian's packages. The last two are typed into an ssh session. */
    start: z.enum(['unit', 'zookeeperd', 'zkServer.sh', 'nohup']).optional(),
    unit: z.string().default('zookeeper'),
    user: z.string().default('zookeeper'),
    clientPort: z.coerce.number().int().default(2181),
    dataDir: z.string().default('/var/lib/zookeeper'),
    dataLogDir: z.string().optional(),
    /** Members are in a dynamicConfigFile, and the client port is only there. */
    dynamic: z.boolean().default(false),
    /** Members are written by address, not by host name. */
    byAddress: z.boolean().default(false),
    observers: z.array(z.string()).default([]),
    /** More lines of zoo.cfg. Of two with one key the later counts. */
    settings: z.array(z.string()).default([]),
    javaOptions: z.array(z.string()).default([]),
  })
  .transform(layout => ({ ...layout, start: layout.start ?? (layout.version === 'debian' ? 'zookeeperd' : 'unit') }))
  .refine(({ version, dynamic }) => !(dynamic && version === '3.4.14'), 'ZooKeeper 3.4 has no dynamicConfigFile')
  .refine(
    layout =>
      !isPackaged(layout) ||
      (layout.version === 'debian' && layout.unit === 'zookeeper' && layout.user === 'zookeeper'),
    "Debian's packages have their own version, unit and user",
  )

export type LayoutOptions = z.input<typeof layoutSchema>
export type Layout = z.output<typeof layoutSchema>

export const home = '/opt/zookeeper'
export const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

export const isPackaged = ({ start }: { readonly start: string }): boolean =>
  start === 'zookeeperd' || start === 'zkServer.sh'
export const configFolder = (layout: Layout): string => (isPackaged(layout) ? '/etc/zookeeper/conf' : `${home}/conf`)

/** Many servers share one machine. */
export const cheapJava = ['-Xms16m', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData']
export const javaOptionsOf = ({ javaOptions }: Layout): string => [...cheapJava, ...javaOptions].join(' ')

/** Empty for one host, whose server is standalone. */
export function memberLines(layout: Layout, hosts: readonly NodeSpec[]): readonly string[] {
  if (hosts.length === 1) return []
  return hosts.map(({ name, address }, index) => {
    const line = `server.${index + 1}=${layout.byAddress ? address : name}:2888:3888`
    const role = layout.observers.includes(name) ? ':observer' : ''
    return layout.dynamic ? `${line}${role || ':participant'};${layout.clientPort}` : `${line}${role}`
  })
}

/** The times are those of zoo_sample.cfg. */
export const zooCfg = (layout: Layout, host: NodeSpec, hosts: readonly NodeSpec[]): readonly string[] => [
  'tickTime=2000',
  'initLimit=10',
  'syncLimit=5',
  `dataDir=${layout.dataDir}`,
  ...(layout.dataLogDir === undefined ? [] : [`dataLogDir=${layout.dataLogDir}`]),
  ...(layout.observers.includes(host.name) ? ['peerType=observer'] : []),
  ...(layout.dynamic
    ? ['reconfigEnabled=true', `dynamicConfigFile=${configFolder(layout)}/zoo.cfg.dynamic`]
    : [`clientPort=${layout.clientPort}`, ...memberLines(layout, hosts)]),
  ...layout.settings,
]

export const unitFile = (layout: Layout): string => `[Unit]
Description=Apache ZooKeeper
After=network.target

[Service]
User=${layout.user}
ExecStart=/usr/bin/java ${javaOptionsOf(layout)} -cp "${home}/conf:${home}/lib/*" ${mainClass} ${home}/conf/zoo.cfg
SuccessExitStatus=143
Restart=on-failure

[Install]
WantedBy=multi-user.target`

/** ZooKeeper's own client, as zkCli.sh starts it. */
export const zkCli = ({ clientPort }: Layout, { name }: NodeSpec): string =>
  `java ${cheapJava.join(' ')} -cp '${home}/conf:${home}/lib/*:/usr/share/java/commons-cli.jar' org.apache.zookeeper.ZooKeeperMain -server ${name}:${clientPort}`

/** Without them, log4j says nothing and logback everything. */
export const logSettings: Readonly<Record<string, string>> = {
  'log4j.properties': `log4j.rootLogger=WARN, console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.layout=org.apache.log4j.SimpleLayout`,
  'logback.xml': `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>`,
}
