// @module-tag extended
// @module-tag long
// @module-tag rounds
// Nights around an upgrade, each on a fresh cluster: solved by typing only what dcosctl suggests. See `spendNight`.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { untilComplete } from '../../lab/workstation.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { chooseOne } from '../../utils/sampling.ts'
import { agentsOf, mastersOf, swapTakes } from '../helpers/lab-cluster.ts'
import { keepTranscript, nightOf, sceneOf, untilHealthy } from '../helpers/scene.ts'
import { upgradeIncidentsByKind } from '../helpers/upgrade-incidents.ts'

const why = notInstalled(['tmux']) ?? labUnavailable({ s3: false })

describe('nights around an upgrade', unless(why), () => {
  let folder = ''
  let lab: Lab
  let isUsed = false

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-on-call-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false })
  })
  afterAll(async () => {
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test.each(Object.values(upgradeIncidentsByKind).flatMap(chooseOne))('$name', async incident => {
    if (isUsed) await lab.reset()
    isUsed = true
    swapTakes(lab, 1, [...mastersOf(lab), ...agentsOf(lab)])
    await untilComplete(lab)
    const scene = sceneOf(lab)
    onTestFinished(() => scene.close())
    await untilHealthy(scene.desk)
    await incident.happens(scene)

    const night = await nightOf(scene, incident)

    keepTranscript(incident.name, night)
    expect(night.isSolved, night.transcript).toBe(true)
    expect(await incident.isOver(scene), night.transcript).toBe(true)
  })
})
