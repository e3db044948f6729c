// What the webhook hears of a run has no type that schema.yaml could follow, so it is compared with what releases sent.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { DcosctlError } from '../../../src/base/errors.ts'
import type { ClusterFile } from '../../../src/cluster/config/schema.ts'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { sendWebhook } from '../../../src/runs/notify/notify.ts'
import { notifyOfRun } from '../../../src/runs/notify/run-notice.ts'
import { hostOf, json, printed, releases, releasesFolder } from '../releases.ts'
import { lost, otherValues } from '../shapes.ts'

vi.mock('../../../src/runs/notify/notify.ts', () => ({ sendWebhook: vi.fn(async () => ({})) }))

const file = { notify: { webhook: { on: ['run-paused', 'run-ended'] } } } as unknown as ClusterFile
const outcomes = [
  { status: 'paused', error: new DcosctlError('PAUSED_WINDOW', { what: 'It is late.', next: ['resume'] }) },
  { status: 'finished', error: undefined },
] as const
const sentBy = (release: string) => join(releasesFolder, release, 'webhook.jsonl')

test.each(releases.filter(release => existsSync(sentBy(release))))(
  'the webhook hears of a pause and an end as it did from %s',
  async release => {
    const sent = printed(readFileSync(sentBy(release), 'utf8'))
    const plan = parsePlan(json(join(hostOf(release).home, 'plans/upgrade.json')))

    expect(sent).toHaveLength(outcomes.length)
    for (const [at, outcome] of outcomes.entries()) {
      await notifyOfRun(file, { run: sent[at].run, plan, ...outcome })
      const now = JSON.parse(JSON.stringify(vi.mocked(sendWebhook).mock.lastCall?.[1]))

      expect([...lost(sent[at], now), ...otherValues(sent[at], now)]).toEqual([])
      expect(now).toMatchObject({ format: sent[at].format, event: sent[at].event })
    }
  },
)
