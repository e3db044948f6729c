// @module-tag extended
// Two minutes of chaos, always the same one: commands end as they should while masters fail and an upgrade runs. chaos-for-hours.test.ts has more.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { runChaosOnLab } from './set-up.ts'

describe('while masters fail and an upgrade runs', unless(labUnavailable({ s3: false })), () => {
  const root = mkdtempSync(join(tmpdir(), 'dcosctl-chaos-'))
  let lab: Lab

  beforeAll(async () => {
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false })
  })

  afterAll(async () => {
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  test('every command ends in time, and says what failed and what to do', async () => {
    const log: string[] = []

    const { told, broken, afterwards, expectedStderr } = await runChaosOnLab(lab, join(root, 'store'), {
      seed: 1,
      seconds: 120,
      typists: 2,
      log: text => log.push(text),
    })

    expect(broken.join('\n\n'), log.join('\n')).toBe('')
    expect(afterwards, log.join('\n')).toMatchObject({ exit: 0, stderr: expect.stringMatching(expectedStderr) })
    expect(told.length).toBeGreaterThan(4)
  })
})
