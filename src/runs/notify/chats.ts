// Fits a message to chat services that don't show its `text`, as Slack and Mattermost do.

/** Microsoft keeps moving Teams workflows to other hosts (polymind-inc/acmebot#869); the path stays. */
const teamsWorkflow = /\/workflows\/[^/]+\/triggers\/[^/]+\/paths\/invoke\/?$/
const discordHost = /(^|\.)discord(app)?\.com$/
/** Characters. Discord refuses longer messages. */
const longestOnDiscord = 2000

export function bodyFor(address: string, message: { readonly text: string }): object {
  const { hostname = '', pathname = '' } = URL.parse(address) ?? {}
  const { text } = message
  // A workflow accepts anything, and then shows only cards. Custom ones may read the other fields.
  if (teamsWorkflow.test(pathname)) return { ...message, type: 'message', attachments: [adaptiveCard(text)] }
  if (discordHost.test(hostname)) return { ...message, content: text.slice(0, longestOnDiscord) }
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
