// @module-tag endurance
// @module-tag long
// A long chaos run, five minutes at a time on fresh disks. `CHAOS_SEED` repeats one, `CHAOS_SECONDS` sets how long it takes in all.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { runChaosOnLab } from './set-up.ts'

const round = 300
const rounds = Math.ceil(Number(process.env.CHAOS_SECONDS ?? 1800) / round)
const firstSeed = Number(process.env.CHAOS_SEED ?? Date.now() % 1_000_000)
const seeds = Array.from({ length: rounds }, (_, n) => firstSeed + n)

describe('whatever happens to the masters, commands end as they should', unless(labUnavailable({ s3: false })), () => {
  const root = mkdtempSync(join(tmpdir(), 'dcosctl-chaos-'))
  let lab: Lab

  beforeAll(async () => {
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false })
  }, 600_000)

  afterAll(async () => {
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  test.for(seeds)('CHAOS_SEED=%i', async seed => {
    await lab.reset()
    const say = (text: string) => process.stdout.write(`${text}\n`)

    const { told, broken, afterwards, expectedStderr } = await runChaosOnLab(lab, join(root, `store-${seed}`), {
      seed,
      seconds: round,
      typists: 4,
      log: say,
    })

    expect(broken.join('\n\n')).toBe('')
    expect(afterwards).toMatchObject({ exit: 0, stderr: expect.stringMatching(expectedStderr) })
    expect(told.length).toBeGreaterThan(20)
  })
})
