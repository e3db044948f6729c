// Patterns for values in plans, narrow because some reach a shell on a node.
import { z } from 'zod'

const matching = (pattern: RegExp, what: string) => z.string().max(4096).regex(pattern, `is not ${what}`)

/** At most as long as a host name (RFC 1035). */
export const nodeName = matching(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'a node name')
/** Of a user, a host or a runbook: letters of any language, and nothing that could be a command. */
export const plainName = (text: string): string => text.replaceAll(/[^\p{L}\p{N}_.@+\\-]/gu, '_').slice(0, 256)
/** Folders and units on nodes are named after it. */
export const runName = matching(/^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$/, 'the name of a run')
/** A key of `copies` in the cluster file. */
export const storeName = matching(/^[\w.-]+$/, 'the name of a store')
export const digest = matching(/^[0-9a-f]{64}$/, 'a SHA-256 digest')
/** The digest of an object, and the transaction up to which it was replayed. */
export const dataImage = matching(/^([0-9a-f]{64}(@0x[0-9a-f]{1,16})?|empty)$/, 'the digest of an image')
/** Without characters that quote in a shell, although every use is quoted. */
export const webUrl = matching(/^https?:\/\/[\w.~:/?#[\]@!$&()*+,;=%-]+$/, 'an http or https URL')
export const version = matching(/^[0-9A-Za-z][\w.+-]*$/, 'a version')
/** When Marathon stored an app: `2026-11-20T16:00:00.002Z`. */
export const storedAt = matching(/^[\d.:TZ+-]+$/, 'a version of an app')
/** Marathon and Metronome accept no others. Never upwards: it is part of the path of a request. */
export const appId = matching(/^(?!.*(^|\/)\.+(\/|$))[\w./-]+$/, 'the id of an app')
/** Of an agent or a framework. */
export const mesosId = matching(/^[\w.-]+$/, 'an id of Mesos')
/** `nodes/m1.tar`: never absolute, never upwards. */
export const objectName = matching(/^(?!\.)[\w.-]+(\/(?!\.)[\w.-]+)*$/, 'the name of an object')
export const znodePath = matching(/^\/[^\p{Cc}]*$/u, 'the path of a znode')
export const zxid = matching(/^0x[0-9a-f]{1,16}$/, 'a zxid')
/** On the bootstrap host. */
export const hostPath = matching(/^(?!.*\/\.\.(\/|$))\/[\w@.+=,/-]+$/, 'an absolute path')
/** A path below a known folder, or an id of Docker. */
export const diskItem = matching(/^[\w@.+:~=,%/-]+$/, 'the name of something on a disk')
/** For people, or for names that no shell reads. No control characters. */
export const line = matching(/^[^\p{Cc}]*$/u, 'one line of text')
