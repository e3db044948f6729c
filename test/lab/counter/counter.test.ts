// @module-tag extended
// The counter sees what the tests of upgrades must never see.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { unless } from '../../utils/needs.ts'
import { until } from '../deadline.ts'
import { startEnsemble } from '../ensemble/ensemble.ts'
import { asRoot } from '../ensemble/install.ts'
import { labUnavailable, labUp } from '../lab.ts'
import { writeTo } from '../load/load.ts'
import { remove } from '../load/writer.ts'
import { startCounter } from './counter.ts'
import { summarize } from './events.ts'

test(
  'it reports a lost write, two members down, an election and an expired session',
  unless(labUnavailable({ s3: false })),
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'dcosctl-counter-'))
    const lab = await labUp({ dir, hosts: 3, s3: false, log: () => undefined })
    onTestFinished(() => lab.down().then(() => rmSync(dir, { recursive: true })))
    const layout = { archive: 'link' as const, settings: ['maxSessionTimeout=4000'] }
    const ensemble = await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], layout)
    const counter = await startCounter(ensemble)

    await writeTo(ensemble, remove('/counter/3'))
    await ensemble.stop(['zk2', 'zk3'])
    await until('the counter sees both down', 30, () => summarize(counter.events()).maxDown === 2)
    await ensemble.start(['zk2', 'zk3'])
    const report = await counter.report()

    expect(report).toMatchObject({ maxDown: 2, lost: ensemble.names.map(name => `${name} lacks /counter/3`) })
    expect(report.elections).toBeGreaterThan(0)
    expect(report.longestOutageMs).toBeGreaterThan(0)

    await asRoot(
      lab.node('zk1'),
      "systemctl kill -s STOP 'lab-counter-*'; sleep 12; systemctl kill -s CONT 'lab-counter-*'",
    )

    expect(await counter.report()).toMatchObject({ expiredSessions: 1, elections: 0 })
  },
)
