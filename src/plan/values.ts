// Schemas for values in plans. They are strict because some values reach a shell on a node.
import { z } from 'zod'

const patternSchema = (pattern: RegExp, expectedDescription: string) =>
  z.string().max(4096).regex(pattern, `is not ${expectedDescription}`)

/** A node's name, at most as long as a host name (RFC 1035). */
export const nodeNameSchema = patternSchema(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'a node name')
/**
 * Makes the name of a user, host or runbook safe. Keeps letters of any language, and replaces anything that could form
 * a command.
 */
export const sanitizeName = (rawName: string): string => rawName.replaceAll(/[^\p{L}\p{N}_.@+\\-]/gu, '_').slice(0, 256)
/** The same for an app or a framework, such as `data/cassandra`. */
export const sanitizeServiceName = (rawName: string): string =>
  rawName.split('/').map(sanitizeName).join('/').slice(0, 256)
/** A run's name, which is also used in the names of folders and units on nodes. */
export const runNameSchema = patternSchema(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'the name of a run')
/** A key of `copies` in the cluster file. */
export const storeNameSchema = patternSchema(/^[\w.-]+$/, 'the name of a store')
export const sha256Schema = patternSchema(/^[0-9a-f]{64}$/, 'a SHA-256 digest')
/**
 * Identifies the data that a restore stages: the digest of a backup object, and the transaction up to which it was
 * replayed.
 */
export const stagedDataDigestSchema = patternSchema(
  /^([0-9a-f]{64}(@0x[0-9a-f]{1,16})?|empty)$/,
  'the digest of an image',
)
/** An HTTP(S) URL without shell quoting characters. This is a second defence, since every use is quoted. */
export const webUrlSchema = patternSchema(/^https?:\/\/[\w.~:/?#[\]@!$&()*+,;=%-]+$/, 'an http or https URL')
export const versionSchema = patternSchema(/^[0-9A-Za-z][\w.+-]*$/, 'a version')
/** An app's version, which is the time when Marathon stored it: `2026-11-20T16:00:00.002Z`. */
export const appVersionSchema = patternSchema(/^[\d.:TZ+-]+$/, 'a version of an app')
/**
 * The id of an app or job, in the characters that Marathon and Metronome accept. `..` is rejected because the id
 * becomes part of a request path.
 */
export const appIdSchema = patternSchema(/^(?!.*(^|\/)\.+(\/|$))[\w./-]+$/, 'the id of an app')
export const clusterIdSchema = patternSchema(/^[\w-]+$/, 'a cluster id')
/** The id of a Mesos agent or framework. */
export const mesosIdSchema = patternSchema(/^[\w.-]+$/, 'an id of Mesos')
/** The name of an object in a store: a relative path without `..`, such as `nodes/m1.tar`. */
export const storeObjectNameSchema = patternSchema(/^(?!\.)[\w.-]+(\/(?!\.)[\w.-]+)*$/, 'the name of an object')
export const znodePathSchema = patternSchema(/^\/[^\p{Cc}]*$/u, 'the path of a znode')
export const applicationNameSchema = patternSchema(/^[A-Za-z]+$/, 'the name of an application')
export const zxidSchema = patternSchema(/^0x[0-9a-f]{1,16}$/, 'a zxid')
/** An absolute path on the bootstrap host. */
export const bootstrapHostPathSchema = patternSchema(/^(?!.*\/\.\.(\/|$))\/[\w@.+=,/-]+$/, 'an absolute path')
/** A path below a known folder, or a Docker id. */
export const diskPathOrDockerIdSchema = patternSchema(/^[\w@.+:~=,%/-]+$/, 'the name of something on a disk')
/** Text without control characters, for display or for names that no shell reads. */
export const singleLineSchema = patternSchema(/^[^\p{Cc}]*$/u, 'one line of text')
export const toSingleLine = (text: string): string => text.replaceAll(/\p{Cc}/gu, '_')
export const sha512Schema = patternSchema(/^[0-9a-f]{128}$/, 'a SHA-512 digest')
export const zookeeperVersionSchema = patternSchema(/^\d{1,3}\.\d{1,3}\.\d{1,3}$/, 'a version of ZooKeeper')
/** The absolute path of a folder with ZooKeeper's programs. */
export const installationPathSchema = patternSchema(/^(\/(?!\.\.?(\/|$))[\w.@+=,~-]+)+$/, 'the path of an installation')
export const zooCfgLineSchema = patternSchema(/^[\w.-]+=[\w.,-]+$/, 'a line of zoo.cfg')
/** A shell script of the operator. It has no character that could hide a part of it in a printed plan. */
export const installCommandSchema = patternSchema(/^(?=\s*\S)([^\p{C}\p{Zl}\p{Zp}]|[\n\t])+$/u, 'a command')
export const nodePathSchema = z
  .string()
  .regex(
    /^(\/(?!\.\.?(\/|$))[\w.@+=,:~-]+)+$/,
    'is not an absolute path of letters, digits and ._-, without a slash at its end',
  )
export const hostNameSchema = z.string().regex(/^(\w[\w.-]*|[\da-f:]+)$/, 'is not a host name')

export const containerNameSchema = z.string().regex(/^[A-Za-z0-9][\w.-]*$/, 'is not the name of a container')
