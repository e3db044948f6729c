// Finds out whether a member's Java is new enough for another version of ZooKeeper. Changes nothing.

import { readScript } from '../../base/shell/script.ts'
import { formatOutputTail } from '../../clients/ssh/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getManagerOfMember } from '../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../cluster/discovery/zookeeper/ensemble.ts'
import type { NodeName } from '../../plan/types.ts'

const javaVersionScript = readScript(import.meta, 'scripts/java-version.sh')

/** Reads the output of `java -version`. Up to Java 8, the number begins with `1.`. */
export function parseJavaMajorVersion(output: string): number | undefined {
  const [, major] = /^\S+ version "(?:1\.)?(\d+)/m.exec(output) ?? []
  return major === undefined ? undefined : Number(major)
}

interface JavaNeed {
  readonly zookeeperVersion: string
  readonly minJavaVersion: number
}

/** Returns what is wrong and what to do, or undefined if the Java fits. */
export async function findJavaProblem(
  ctx: ClusterContext,
  node: NodeName,
  { zookeeperVersion, minJavaVersion }: JavaNeed,
): Promise<string | undefined> {
  const { process, container } = await inspectMemberHost(ctx, node)
  // A new image brings its own Java.
  if (container) return undefined

  const need = `${zookeeperVersion} needs Java ${minJavaVersion}`
  const java = process?.argv[0]
  if (!process || java === undefined) return `${need}, and the server does not run, so its Java is not known`

  const host = await ctx.hosts.host(node)
  const { stdout, stderr } = await host.run(javaVersionScript, {
    purpose: 'asking its Java for the version',
    runAs: getManagerOfMember(ctx, node).serverUser,
    variables: { pid: process.pid, java },
    timeoutMs: 60_000,
  })
  const javaVersion = parseJavaMajorVersion(stdout)
  if (javaVersion === undefined)
    return `${need}, and ${java} does not tell its version (${formatOutputTail(stdout + stderr)})`
  if (javaVersion >= minJavaVersion) return undefined
  return `${need}, and ${java} is Java ${javaVersion}; install a newer one, and restart the member with it first`
}
