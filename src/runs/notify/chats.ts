// Adapts a message for chat services that, unlike Slack and Mattermost, don't display its `text` field.

/**
 * Matches the URL path of a Teams workflow. The host is ignored, because Microsoft keeps moving workflows to other
 * hosts (polymind-inc/acmebot#869).
 */
const teamsWorkflow = /\/workflows\/[^/]+\/triggers\/[^/]+\/paths\/invoke\/?$/
const discordHost = /(^|\.)discord(app)?\.com$/
/** Discord refuses messages with more characters than this. */
const maxDiscordLength = 2000

export function buildWebhookBody(address: string, message: { readonly text: string }): object {
  const { hostname = '', pathname = '' } = URL.parse(address) ?? {}
  const { text } = message
  // A Teams workflow accepts any JSON but displays only cards. Custom workflows may read the other fields.
  if (teamsWorkflow.test(pathname)) return { ...message, type: 'message', attachments: [adaptiveCard(text)] }
  if (discordHost.test(hostname)) return { ...message, content: text.slice(0, maxDiscordLength) }
  // Google's APIs refuse fields that they don't know.
  return hostname === 'chat.googleapis.com' ? { text } : message
}

const adaptiveCard = (text: string) => ({
  contentType: 'application/vnd.microsoft.card.adaptive',
  contentUrl: null,
  content: {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [{ type: 'TextBlock', text, wrap: true }],
  },
})
