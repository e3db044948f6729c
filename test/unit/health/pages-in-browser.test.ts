// @module-tag extended
// The HTML pages in a real Chromium: the cause is visible without scrolling, and text from nodes stays text.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'
import { renderRunReportHtml } from '../../../src/cli/progress/run-page.ts'
import type { JournaledEvent } from '../../../src/engine/events.ts'
import { replayRunEvents } from '../../../src/engine/state.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { renderStatusHtml } from '../../../src/health/status/html.ts'
import { buildClusterStatusLayout } from '../../../src/health/status/layout.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { planOf } from '../cli/progress/recorded-run.ts'

const markup = '<img src=x onerror=alert(1)><script>1</script></p>'
const quoted = `Failed to recover ${markup} in /var/lib/mesos/slave/meta/slaves/${'0123456789abcdef'.repeat(6)}: THE-END`

async function statusPage(): Promise<string> {
  const status = await getClusterStatus(fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } } }).ctx)
  const next = [`read its log:  dcosctl node logs a1 ${markup}`]
  const cause = {
    id: 'failing',
    nodes: ['a1'],
    message: `The Mesos agent on a1 fails: "${quoted}".`,
    next,
    explains: [],
    changes: [markup],
  }
  return renderStatusHtml(buildClusterStatusLayout({ ...status, causes: [cause], next }, new Date()), new Date())
}

async function reportPage(): Promise<string> {
  const plan = planOf(2)
  const by = { user: 'ops', host: 'desk', pid: 1, token: 1 }
  const stop = { part: plan.stages[0]?.parts[0]?.id ?? '', why: 'gate', reason: quoted, suggestion: markup } as const
  const events: JournaledEvent[] = [
    { event: 'run-started', run: '2026-11-20T020000Z-7f3a', plan, by, at: '2026-11-20T02:00:00Z' },
    { event: 'run-paused', stop, at: '2026-11-20T02:05:00Z' },
  ]
  const state = replayRunEvents(events)
  if (!state) throw new Error('there are no events')
  return renderRunReportHtml(events, state, 'paused')
}

/** The pages forbid scripts, so one around them measures them in a frame of the screen's size. */
const measuringPage = (width: number, height: number) => `<pre id="result"></pre>
<iframe src="page.html" width="${width}" height="${height}" onload="measure(this.contentDocument)"></iframe>
<script>
function measure(page) {
  const holder = [...page.querySelectorAll('p, b, li, dd')].find(element => element.textContent.includes('THE-END'))
  result.textContent = encodeURIComponent(JSON.stringify({
    bottom: holder.getBoundingClientRect().bottom,
    text: holder.textContent,
    width: page.documentElement.scrollWidth,
    foreignElements: page.querySelectorAll('img, script').length,
  }))
}
</script>`

async function measure(page: string, width: number, height: number) {
  const folder = scratch()
  writeFileSync(join(folder, 'page.html'), page)
  writeFileSync(join(folder, 'frame.html'), measuringPage(width, height))
  const offline = ['--disable-background-networking', '--host-resolver-rules=MAP * ~NOTFOUND', '--no-proxy-server']
  const flags = [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    '--allow-file-access-from-files',
    `--user-data-dir=${folder}/profile`,
  ]
  const { stdout } = await promisify(execFile)(
    'chromium',
    [...flags, ...offline, '--dump-dom', `file://${folder}/frame.html`],
    {
      env: { PATH: process.env.PATH, HOME: folder },
    },
  )
  return JSON.parse(decodeURIComponent(/<pre id="result">(.*?)<\/pre>/.exec(stdout)?.[1] ?? ''))
}

describe.each([
  ['status', statusPage],
  ['run report', reportPage],
])('the page of %s', unless(notInstalled(['chromium'])), (_, render) => {
  test.each([
    ['a laptop', 1280, 720],
    ['a phone', 360, 640],
  ])('shows the cause at once, and as text, on %s', { timeout: 300_000 }, async (_, width, height) => {
    const seen = await measure(await render(), width, height)

    expect(seen).toMatchObject({ text: expect.stringContaining(markup), foreignElements: 0 })
    expect(seen.bottom).toBeLessThanOrEqual(height)
    expect(seen.width).toBeLessThanOrEqual(width)
  })
})
