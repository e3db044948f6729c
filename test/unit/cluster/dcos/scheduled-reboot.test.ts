// Both scripts find what systemd and update_engine leave in /run.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { hostFactsForUpgradeScript, parseHostFacts } from '../../../../src/cluster/dcos/host-facts.ts'
import { nodeStatusScript, parseNodeStatus } from '../../../../src/cluster/dcos/node.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

const scheduled = (fields: string) => ({
  'systemd/shutdown/scheduled': `USEC=1798232400123456\nWARN_WALL=1\n${fields}\n`,
})
const updated = { update_engine_autoupdate_completed: '' }
const dueAt = '2026-12-25T21:00:00.123Z'

describe.each([
  ['at a login', nodeStatusScript, (output: string) => parseNodeStatus(output).reboots ?? []],
  ['before an upgrade', hostFactsForUpgradeScript, (output: string) => parseHostFacts(output).scheduledReboots],
])('%s', (_, script, parse) => {
  async function findReboots(files: Readonly<Record<string, string>>, activeUnit = 'none') {
    const run = scratch()
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(run, name)), { recursive: true })
      writeFileSync(join(run, name), text)
    }
    const programs = { systemctl: `[ "$*" = 'is-active ${activeUnit}' ]`, timedatectl: '', curl: 'exit 7' }
    const host = await localShell(scratch(), programs)
    const ran = await host.run(script.replaceAll('/run/', `${run}/`), {
      purpose: 'a test',
      runAs: 'root',
      timeoutMs: 60_000,
    })
    expect(ran.exit).toBe(0)
    return parse(ran.stdout)
  }

  test.each([
    ['systemd 219', 'MODE=reboot\nWALL_MESSAGE=DRY_RUN=1', 'reboot'],
    ['systemd 252', 'MODE=reboot\nUID=0\nTTY=pts/0', 'reboot'],
    ['shutdown -h', 'MODE=poweroff', 'shutdown'],
  ])('that of %s is found', async (_, fields, kind) => {
    expect(await findReboots(scheduled(fields))).toEqual([{ kind, dueAt }])
  })

  test('a cancelled one leaves no file, and a dry run of systemd 219 does not count', async () => {
    expect(await findReboots({})).toEqual([])
    expect(await findReboots(scheduled('MODE=reboot\nDRY_RUN=1'))).toEqual([])
  })

  test('an installed update counts only while locksmithd runs', async () => {
    expect(await findReboots(updated, 'locksmithd.service')).toEqual([{ kind: 'update' }])
    expect(await findReboots(updated)).toEqual([])
    expect(await findReboots({}, 'locksmithd.service')).toEqual([])
  })
})
