// What a chat shows of a backup.
import { expect, test } from 'vitest'
import { buildWebhookMessage } from '../../../../src/runs/notify/message.ts'

test('what a node says is only text in a chat: no link with another name, and no call for everybody', () => {
  const what = 'm1 fails: <!channel> <http://evil.example|the runbook> [the runbook](http://evil.example) @here'
  const times = { started: '2026-11-20T02:00:00Z', ended: '2026-11-20T02:01:00Z' }
  const night = { cluster: { name: 'orchard', id: 'c' }, host: 'control', ...times, exit: 4, code: 'FAILED' } as const

  const message = buildWebhookMessage({ ...night, what, next: [], newest: null })

  expect(message.text).not.toMatch(/<|\]\(|@here/)
  expect(message.text).toContain('m1 fails: &lt;!channel&gt;')
  expect(message).toHaveProperty('what', what)
})
