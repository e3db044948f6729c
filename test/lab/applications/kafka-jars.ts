// Kafka 3.9.1, with the libraries of its pom.xml that a broker and a client need here.
import { join } from 'node:path'
import { cache } from '../debian-tree.ts'
import { ensureJars, jarsOf } from '../maven.ts'

const version = '3.9.1'
const modules =
  'clients server server-common metadata raft storage storage-api group-coordinator group-coordinator-api transaction-coordinator'
const netty = 'handler common buffer transport codec resolver'

const jars = [
  ...jarsOf('org.apache.kafka', version, 'kafka_2.13', ...modules.split(' ').map(name => `kafka-${name}`)),
  ...jarsOf('org.apache.zookeeper', '3.8.4', 'zookeeper', 'zookeeper-jute'),
  ...jarsOf('io.netty', '4.1.130.Final', ...netty.split(' ').map(name => `netty-${name}`)),
  ...jarsOf('org.scala-lang', '2.13.15', 'scala-library', 'scala-reflect'),
  ...jarsOf('org.scala-lang.modules', '2.10.0', 'scala-collection-compat_2.13'),
  ...jarsOf('org.scala-lang.modules', '1.0.2', 'scala-java8-compat_2.13'),
  ...jarsOf('com.typesafe.scala-logging', '3.9.5', 'scala-logging_2.13'),
  ...jarsOf('com.fasterxml.jackson.core', '2.16.2', 'jackson-core', 'jackson-databind', 'jackson-annotations'),
  ...jarsOf('com.yammer.metrics', '2.2.0', 'metrics-core'),
  ...jarsOf('com.github.ben-manes.caffeine', '2.9.3', 'caffeine'),
  ...jarsOf('commons-validator', '1.7', 'commons-validator'),
  ...jarsOf('net.sf.jopt-simple', '5.0.4', 'jopt-simple'),
  ...jarsOf('org.bitbucket.b_c', '0.9.4', 'jose4j'),
  ...jarsOf('org.pcollections', '4.0.1', 'pcollections'),
  ...jarsOf('org.lz4', '1.8.0', 'lz4-java'),
  ...jarsOf('org.slf4j', '1.7.36', 'slf4j-api', 'slf4j-simple'),
]

/** Returns the folder of its jars. Throws where they can't be had. */
export const ensureKafkaJars = (): string => ensureJars(join(cache, `kafka-${version}`), jars)
