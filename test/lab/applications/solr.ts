// A real node of Solr 9.2.1 on a plain host of a lab. That is the last release that deletes unknown cores at its start.
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../deadline.ts'
import { cache } from '../debian-tree.ts'
import type { Ensemble } from '../ensemble/ensemble.ts'
import { asRoot, copyFiles } from '../ensemble/install.ts'
import { ensureJars, jarsOf } from '../maven.ts'

const version = '9.2.1'
const prefixed = (prefix: string, names: string) => names.split(' ').map(name => `${prefix}-${name}`)
const lucene =
  'core analysis-common backward-codecs codecs expressions grouping highlighter join memory misc queries queryparser sandbox spatial-extras suggest'

/** With the libraries of its pom.xml that a node needs here. */
const jars = [
  ...jarsOf(
    'org.apache.solr',
    version,
    ...prefixed('solr', 'core solrj solrj-streaming solrj-zookeeper test-framework'),
  ),
  ...jarsOf('org.apache.lucene', '9.4.2', ...prefixed('lucene', lucene)),
  ...jarsOf('org.apache.zookeeper', '3.8.4', 'zookeeper', 'zookeeper-jute'),
  ...jarsOf('io.netty', '4.1.130.Final', ...prefixed('netty', 'handler common buffer transport codec resolver')),
  ...jarsOf(
    'org.eclipse.jetty',
    '10.0.13',
    ...prefixed(
      'jetty',
      'alpn-client alpn-java-client alpn-server client http io rewrite security server servlet util',
    ),
  ),
  ...jarsOf(
    'org.eclipse.jetty.http2',
    '10.0.13',
    ...prefixed('http2', 'client common hpack http-client-transport server'),
  ),
  ...jarsOf('org.eclipse.jetty.toolchain', '4.0.6', 'jetty-servlet-api'),
  ...jarsOf('org.glassfish.jersey.core', '2.35', ...prefixed('jersey', 'client common server')),
  ...jarsOf('org.glassfish.jersey.inject', '2.35', 'jersey-hk2'),
  ...jarsOf('org.glassfish.jersey.ext', '2.35', 'jersey-entity-filtering'),
  ...jarsOf('org.glassfish.jersey.media', '2.35', 'jersey-media-json-jackson'),
  ...jarsOf('org.glassfish.hk2', '2.6.1', ...prefixed('hk2', 'api locator utils')),
  ...jarsOf('org.glassfish.hk2.external', '2.6.1', 'aopalliance-repackaged', 'jakarta.inject'),
  ...jarsOf('jakarta.annotation', '1.3.5', 'jakarta.annotation-api'),
  ...jarsOf('jakarta.validation', '2.0.2', 'jakarta.validation-api'),
  ...jarsOf('jakarta.ws.rs', '2.1.6', 'jakarta.ws.rs-api'),
  ...jarsOf('com.fasterxml.jackson.core', '2.16.2', ...prefixed('jackson', 'core databind annotations')),
  ...jarsOf('com.fasterxml.jackson.dataformat', '2.16.2', 'jackson-dataformat-smile'),
  ...jarsOf('com.fasterxml.woodstox', '6.5.0', 'woodstox-core'),
  ...jarsOf('org.codehaus.woodstox', '4.2.1', 'stax2-api'),
  ...jarsOf('io.dropwizard.metrics', '4.2.17', ...prefixed('metrics', 'core jmx jvm')),
  ...jarsOf('io.opentracing', '0.33.0', ...prefixed('opentracing', 'api noop util')),
  ...jarsOf('org.apache.httpcomponents', '4.5.14', 'httpclient', 'httpmime'),
  ...jarsOf('org.apache.httpcomponents', '4.4.16', 'httpcore'),
  ...jarsOf('org.apache.commons', '3.12.0', 'commons-lang3'),
  ...jarsOf('org.apache.commons', '4.1', 'commons-collections4'),
  ...jarsOf('org.apache.commons', '3.6.1', 'commons-math3'),
  ...jarsOf('org.apache.commons', '1.3', 'commons-exec'),
  ...jarsOf('commons-codec', '1.15', 'commons-codec'),
  ...jarsOf('commons-io', '2.17.0', 'commons-io'),
  ...jarsOf('commons-logging', '1.2', 'commons-logging'),
  ...jarsOf('com.carrotsearch', '0.9.1', 'hppc'),
  ...jarsOf('com.github.ben-manes.caffeine', '3.1.5', 'caffeine'),
  ...jarsOf('com.google.guava', '32.0.1-jre', 'guava'),
  ...jarsOf('com.google.guava', '1.0.1', 'failureaccess'),
  ...jarsOf('org.locationtech.spatial4j', '0.8', 'spatial4j'),
  ...jarsOf('org.javassist', '3.25.0-GA', 'javassist'),
  ...jarsOf('org.semver4j', '4.2.1', 'semver4j'),
  ...jarsOf('org.slf4j', '1.7.36', 'slf4j-api', 'slf4j-simple'),
]

const programs = '/opt/solr'
export const solrHome = '/var/lib/solr'
const logFile = '/var/log/solr.log'
const java = `/usr/bin/java -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${programs}:${programs}/*'`

const files = {
  'solr.xml':
    '<solr><solrcloud><str name="host">127.0.0.1</str><int name="hostPort">8983</int><str name="hostContext">solr</str></solrcloud></solr>',
  'plain/solrconfig.xml':
    '<config><luceneMatchVersion>LATEST</luceneMatchVersion><schemaFactory class="ClassicIndexSchemaFactory"/><updateHandler><updateLog/></updateHandler><requestHandler name="/select" class="solr.SearchHandler"/></config>',
  'plain/schema.xml':
    '<schema version="1.6"><fieldType name="s" class="solr.StrField"/><fieldType name="n" class="solr.LongPointField" docValues="true"/><field name="id" type="s"/><field name="_version_" type="n"/><uniqueKey>id</uniqueKey></schema>',
}

export interface Solr {
  start(): Promise<void>
  stop(): Promise<void>
  /** Creates a collection with one document. */
  create(collection: string): Promise<void>
  delete(collection: string): Promise<void>
  count(collection: string): Promise<number>
}

/** Installs and starts it, with its znodes below /solr. */
export async function startSolr(ensemble: Ensemble, name: string): Promise<Solr> {
  const host = ensemble.lab.node(name)
  const zookeeper = `${ensemble.hosts[0]?.address}:${ensemble.layout.clientPort}/solr`
  const ask = (path: string, options = '') =>
    asRoot(host, `curl -sS --fail-with-body ${options} 'http://127.0.0.1:8983/solr/${path}'`)
  const solr: Solr = {
    async start() {
      await asRoot(host, `: >${logFile}; systemctl start solr`)
      const look = `grep -x started ${logFile} || systemctl -q is-active solr || { tail -n 40 ${logFile} >&2; exit 1; }`
      await until('Solr has started', 120, async () => (await asRoot(host, look)) !== '', 500)
    },
    stop: async () => void (await asRoot(host, 'systemctl stop solr')),
    async create(collection) {
      await ask(`admin/collections?action=CREATE&name=${collection}&numShards=1&collection.configName=plain`)
      await ask(`${collection}/update?commit=true`, `-H content-type:application/json -d '[{"id":"1"}]'`)
    },
    delete: async collection => void (await ask(`admin/collections?action=DELETE&name=${collection}`)),
    count: async collection => JSON.parse(await ask(`${collection}/select?q=id:*`)).response.numFound,
  }
  copyFiles(ensureJars(join(cache, `solr-${version}`), jars), host, programs)
  copyFileSync(join(import.meta.dirname, 'SolrNode.java'), join(host.disk, programs, 'SolrNode.java'))
  mkdirSync(join(host.disk, solrHome, 'plain'), { recursive: true })
  for (const [path, text] of Object.entries(files)) writeFileSync(join(host.disk, solrHome, path), text)
  const unit = `[Service]\nExecStart=${java} SolrNode ${solrHome} ${zookeeper}\nStandardOutput=append:${logFile}\nSuccessExitStatus=143\n`
  writeFileSync(join(host.disk, 'etc/systemd/system/solr.service'), unit)
  await asRoot(
    host,
    `${java} -m jdk.compiler/com.sun.tools.javac.Main -proc:none -cp "$(printf %s: ${programs}/*.jar)" ${programs}/SolrNode.java`,
  )
  await solr.start()
  return solr
}
