// Notifies everyone listed in the cluster file about a backup.

import { rm } from 'node:fs/promises'
import { errorMessage } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import { Secret } from '../../base/secret.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { listReadableSecrets } from '../../cluster/config/known-secrets.ts'
import { getProxyOptions } from '../../cluster/config/proxy-options.ts'
import type { ClusterFile, SecretSource, UrlOrSecretSource } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import {
  type BackupEndedNotice,
  type BackupStartedNotice,
  type GoodBackupSummary,
  getNotificationEvent,
} from './backup-notice.ts'
import { type HttpNotification, type RetryPolicy, sendHttpNotification } from './http-notification.ts'
import { buildTestMessage, buildWebhookMessage, filterMessage } from './message.ts'
import { formatBackupMetrics } from './metrics.ts'

type Notify = ClusterFile['notify']

export interface NotificationDeliveryResult {
  readonly to: string
  /** The reason why the notification was not delivered, or undefined if it was. */
  readonly trouble: string | undefined
  /** What the operator has to do because of a test. */
  readonly note?: Suggestion
}

export interface NotificationOptions {
  readonly environment: NodeJS.ProcessEnv
  readonly retryPolicy: RetryPolicy
  readonly proxy?: ClusterFile['proxy']
  /** The cluster file, whose secrets are taken out of each message. */
  readonly file?: ClusterFile
}

/** Sends all notifications in parallel. A failure is part of the result and does not stop the others. */
export async function sendNotifications(
  notifyConfig: Notify,
  backupNotice: BackupStartedNotice | BackupEndedNotice,
  lastLocalSuccess: GoodBackupSummary | undefined,
  sendOptions: NotificationOptions,
): Promise<readonly NotificationDeliveryResult[]> {
  const event = getNotificationEvent(backupNotice)
  const { webhook, ping, textfile } = notifyConfig
  return Promise.all([
    ...(webhook?.on.includes(event) ? [sendWebhook(webhook, buildWebhookMessage(backupNotice), sendOptions)] : []),
    ...(ping && event !== 'skipped' ? [sendPing(ping, event, sendOptions)] : []),
    ...(textfile === undefined ? [] : [writeTextfile(textfile, formatBackupMetrics(backupNotice, lastLocalSuccess))]),
  ])
}

/** Sends a test to the webhook and to the ping URL, and checks that the textfile is writable. */
export function sendTestNotifications(
  { webhook, ping, textfile: textfilePath }: Notify,
  testNotice: BackupStartedNotice,
  sendOptions: NotificationOptions,
): Promise<readonly NotificationDeliveryResult[]> {
  return Promise.all([
    ...(webhook ? [sendWebhook(webhook, buildTestMessage(testNotice), sendOptions)] : []),
    ...(ping ? [sendTestPing(ping, sendOptions)] : []),
    ...(textfilePath === undefined ? [] : [testTextfile(textfilePath)]),
  ])
}

/** Returns the sources of all notification URLs, by their keys in the cluster file. */
export const getNotificationUrlSources = ({
  webhook,
  ping,
}: Notify): Readonly<Record<string, UrlOrSecretSource | undefined>> => ({
  'notify.webhook.url': webhook?.url,
  'notify.ping.url': ping?.url,
  'notify.ping.start': ping?.start,
  'notify.ping.success': ping?.success,
  'notify.ping.failure': ping?.failure,
})

export const isSecretSource = (urlSource: UrlOrSecretSource): urlSource is SecretSource => typeof urlSource !== 'string'

/** Every message passes the filter here. A ping has no text. */
export async function sendWebhook(
  { url }: NonNullable<Notify['webhook']>,
  webhookMessage: { readonly text: string },
  sendOptions: NotificationOptions,
): Promise<NotificationDeliveryResult> {
  const { file, environment } = sendOptions
  const message = filterMessage(webhookMessage, file ? await listReadableSecrets(file, environment) : [])
  return deliver('the webhook', 'notify.webhook.url', url, sendOptions, secretUrl => ({
    url: secretUrl,
    method: 'POST',
    jsonBody: buildWebhookBody(secretUrl.reveal(), message),
  }))
}

/** The URL suffixes that healthchecks.io and similar services use. */
const suffixes = { start: '/start', success: '', failure: '/fail', log: '/log' } as const

function sendPing(
  pingConfig: NonNullable<Notify['ping']>,
  pingEvent: keyof typeof suffixes,
  sendOptions: NotificationOptions,
): Promise<NotificationDeliveryResult> {
  const eventUrlOverride = pingEvent === 'log' ? undefined : pingConfig[pingEvent]
  const configKey = eventUrlOverride === undefined ? 'notify.ping.url' : `notify.ping.${pingEvent}`
  return deliver(`the ping (${pingEvent})`, configKey, eventUrlOverride ?? pingConfig.url, sendOptions, secretUrl => ({
    url: eventUrlOverride === undefined ? appendToPath(secretUrl, suffixes[pingEvent]) : secretUrl,
    method: 'GET',
  }))
}

/**
 * Pings `/log`, which changes no check at healthchecks.io. Other services, and its older versions, only know a start,
 * after which they expect a success.
 */
async function sendTestPing(
  pingConfig: NonNullable<Notify['ping']>,
  sendOptions: NotificationOptions,
): Promise<NotificationDeliveryResult> {
  const logPingResult = pingConfig.start === undefined ? await sendPing(pingConfig, 'log', sendOptions) : undefined
  if (logPingResult && logPingResult.trouble === undefined) return logPingResult
  const startPingResult = await sendPing(pingConfig, 'start', sendOptions)
  const takeBackupSuggestion = suggest`Your monitoring has seen a start, and may raise an alarm if no success follows.\nTake a backup now:  dcosctl backup`
  return startPingResult.trouble === undefined ? { ...startPingResult, note: takeBackupSuggestion } : startPingResult
}

function appendToPath(secretUrl: Secret, urlPathSuffix: string): Secret {
  const revealedUrl = URL.parse(secretUrl.reveal())
  if (!revealedUrl) return secretUrl
  revealedUrl.pathname = revealedUrl.pathname.replace(/\/+$/, '') + urlPathSuffix
  return new Secret(revealedUrl.href)
}

async function deliver(
  recipientLabel: string,
  configKey: string,
  urlOrSecretSource: UrlOrSecretSource,
  { environment, retryPolicy, proxy }: NotificationOptions,
  buildRequest: (secretUrl: Secret) => HttpNotification,
): Promise<NotificationDeliveryResult> {
  try {
    const secretUrl = isSecretSource(urlOrSecretSource)
      ? await readSecret(`The address ${configKey}`, urlOrSecretSource, environment)
      : new Secret(urlOrSecretSource)
    const trouble = await sendHttpNotification(buildRequest(secretUrl), retryPolicy, getProxyOptions({ proxy }))
    return { to: recipientLabel, trouble }
  } catch (error) {
    return { to: recipientLabel, trouble: errorMessage(error) }
  }
}

async function writeTextfile(textfilePath: string, metricsText: string): Promise<NotificationDeliveryResult> {
  const recipientLabel = `the textfile ${textfilePath}`
  return writeFileAtomically(textfilePath, metricsText, 0o644).then(
    () => ({ to: recipientLabel, trouble: undefined }),
    // Without the name of the temporary file, which would make it a new warning each time.
    (error: unknown) => ({ to: recipientLabel, trouble: errorMessage(error).replace(/, \w+ '.*/, '') }),
  )
}

async function testTextfile(textfilePath: string): Promise<NotificationDeliveryResult> {
  const tempTestFilePath = textfilePath.replace(/\.prom$/, '.test')
  const { trouble } = await writeTextfile(tempTestFilePath, '')
  if (trouble === undefined) await rm(tempTestFilePath, { force: true })
  return { to: `the textfile ${textfilePath}`, trouble }
}

/**
 * Matches the URL path of a Teams workflow. The host is ignored, because Microsoft keeps moving workflows to other
 * hosts (polymind-inc/acmebot#869).
 */
const teamsWorkflow = /\/workflows\/[^/]+\/triggers\/[^/]+\/paths\/invoke\/?$/
const discordHost = /(^|\.)discord(app)?\.com$/
/** Discord refuses messages with more characters than this. */
const maxDiscordLength = 2000

/** Adapts a message for chat services that, unlike Slack and Mattermost, don't display its `text` field. */
export function buildWebhookBody(webhookUrl: string, message: { readonly text: string }): object {
  const { hostname = '', pathname = '' } = URL.parse(webhookUrl) ?? {}
  const { text } = message
  // A Teams workflow accepts any JSON but displays only cards. Custom workflows may read the other fields.
  if (teamsWorkflow.test(pathname)) return { ...message, type: 'message', attachments: [adaptiveCard(text)] }
  if (discordHost.test(hostname)) return { ...message, content: text.slice(0, maxDiscordLength) }
  // Google's APIs refuse fields that they don't know.
  return hostname === 'chat.googleapis.com' ? { text } : message
}

const adaptiveCard = (messageText: string) => ({
  contentType: 'application/vnd.microsoft.card.adaptive',
  contentUrl: null,
  content: {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [{ type: 'TextBlock', text: messageText, wrap: true }],
  },
})
