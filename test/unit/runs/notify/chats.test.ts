// Each chat service gets the message in the form that it shows.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { buildWebhookBody, sendTestNotifications } from '../../../../src/runs/notify/notify.ts'

const message = { format: 1, text: 'The backup failed.' }
const workflow = '/workflows/3f05/triggers/manual/paths/invoke?api-version=1&sig=x'
const cardWith = (text: unknown) => ({
  type: 'message',
  attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content: { body: [{ text }] } }],
})

test.each([
  'https://prod-15.uksouth.logic.azure.com:443',
  'https://default1.2.environment.api.powerplatform.com:443/powerautomate/automations/direct',
])('Teams at %s gets a card beside the usual fields', start => {
  expect(buildWebhookBody(start + workflow, message)).toMatchObject({ ...message, ...cardWith(message.text) })
})

test('Discord gets content that fits, Google Chat only text, all others the message as it is', () => {
  expect(buildWebhookBody('https://discord.com/api/webhooks/1/x', { text: 'x'.repeat(3000) })).toMatchObject({
    content: 'x'.repeat(2000),
  })
  expect(buildWebhookBody('https://chat.googleapis.com/v1/spaces/A/messages', message)).toEqual({ text: message.text })
  expect(buildWebhookBody('https://hooks.slack.com/services/T/B/x', message)).toEqual(message)
})

test('the card arrives, also if the address is a secret', async () => {
  const bodies: unknown[] = []
  const server = createServer(async (request, response) => {
    bodies.push(await json(request))
    response.writeHead(202).end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const environment = { HOOK: `http://127.0.0.1:${(server.address() as AddressInfo).port}${workflow}` }

  await sendTestNotifications(
    { webhook: { url: { env: 'HOOK' }, on: ['failure'] } },
    { cluster: { name: 'orchard', id: 'c' }, host: 'control', started: '2026-11-20T02:00:00Z' },
    { environment, retryPolicy: { timeoutMs: 10_000, retryDelaysMs: [] } },
  )

  expect(bodies).toMatchObject([cardWith(expect.stringContaining('This is a test'))])
})
