// Notifies everyone listed in the cluster file about a backup.
import { rm } from 'node:fs/promises'
import { because } from '../../base/errors.ts'
import { writeWhole } from '../../base/files/whole-file.ts'
import { Secret } from '../../base/secret.ts'
import type { AddressSource, ClusterFile, SecretSource } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import { bodyFor } from './chats.ts'
import { type HttpNotification, type Retries, sendHttp } from './http-notification.ts'
import { messageOf, testMessage } from './message.ts'
import { metricsText } from './metrics.ts'
import { type Begun, type Ended, type GoodBackup, type Moment, momentOf } from './night.ts'

type Notify = ClusterFile['notify']

export interface Delivery {
  readonly to: string
  /** The reason why the notification was not delivered, or undefined if it was. */
  readonly trouble: string | undefined
}

export interface SendOptions {
  readonly environment: NodeJS.ProcessEnv
  readonly patience: Retries
}

/** Sends all notifications in parallel. A failure is part of the result and does not stop the others. */
export async function sendNotifications(
  notify: Notify,
  night: Begun | Ended,
  lastSuccess: GoodBackup | undefined,
  post: SendOptions,
): Promise<readonly Delivery[]> {
  const moment = momentOf(night)
  const { webhook, ping, textfile } = notify
  return Promise.all([
    ...(webhook?.on.includes(moment) ? [toWebhook(webhook, messageOf(night), post)] : []),
    ...(ping && moment !== 'skipped' ? [toPing(ping, moment, post)] : []),
    ...(textfile === undefined ? [] : [toTextfile(textfile, metricsText(night, lastSuccess))]),
  ])
}

/** Sends a test message to the webhook and a start to the ping URL, and checks that the textfile is writable. */
export function sendTestNotifications(
  { webhook, ping, textfile }: Notify,
  about: Begun,
  post: SendOptions,
): Promise<readonly Delivery[]> {
  return Promise.all([
    ...(webhook ? [toWebhook(webhook, testMessage(about), post)] : []),
    ...(ping ? [toPing(ping, 'start', post)] : []),
    ...(textfile === undefined ? [] : [toTextfileTest(textfile)]),
  ])
}

/** Returns the sources of all notification URLs, by their keys in the cluster file. */
export const addressesOf = ({ webhook, ping }: Notify): Readonly<Record<string, AddressSource | undefined>> => ({
  'notify.webhook.url': webhook?.url,
  'notify.ping.url': ping?.url,
  'notify.ping.start': ping?.start,
  'notify.ping.success': ping?.success,
  'notify.ping.failure': ping?.failure,
})

export const isSecretSource = (source: AddressSource): source is SecretSource => typeof source !== 'string'

const toWebhook = ({ url }: NonNullable<Notify['webhook']>, message: { readonly text: string }, post: SendOptions) =>
  deliver('the webhook', 'notify.webhook.url', url, post, address => ({
    url: address,
    method: 'POST',
    json: bodyFor(address.reveal(), message),
  }))

/** The URL suffixes that healthchecks.io and similar services use. */
const suffixes = { start: '/start', success: '', failure: '/fail' } as const

function toPing(
  ping: NonNullable<Notify['ping']>,
  moment: Exclude<Moment, 'skipped'>,
  post: SendOptions,
): Promise<Delivery> {
  const own = ping[moment]
  const key = own === undefined ? 'notify.ping.url' : `notify.ping.${moment}`
  return deliver(`the ping (${moment})`, key, own ?? ping.url, post, address => ({
    url: own === undefined ? extended(address, suffixes[moment]) : address,
    method: 'GET',
  }))
}

function extended(address: Secret, suffix: string): Secret {
  const url = URL.parse(address.reveal())
  if (!url) return address
  url.pathname = url.pathname.replace(/\/+$/, '') + suffix
  return new Secret(url.href)
}

async function deliver(
  to: string,
  key: string,
  source: AddressSource,
  { environment, patience }: SendOptions,
  request: (address: Secret) => HttpNotification,
): Promise<Delivery> {
  try {
    const address = isSecretSource(source)
      ? await readSecret(`The address ${key}`, source, environment)
      : new Secret(source)
    return { to, trouble: await sendHttp(request(address), patience) }
  } catch (error) {
    return { to, trouble: because(error) }
  }
}

async function toTextfile(path: string, text: string): Promise<Delivery> {
  const to = `the textfile ${path}`
  return writeWhole(path, text, 0o644).then(
    () => ({ to, trouble: undefined }),
    (error: unknown) => ({ to, trouble: because(error) }),
  )
}

async function toTextfileTest(path: string): Promise<Delivery> {
  const beside = path.replace(/\.prom$/, '.test')
  const { trouble } = await toTextfile(beside, '')
  if (trouble === undefined) await rm(beside, { force: true })
  return { to: `the textfile ${path}`, trouble }
}
