// @module-tag extended
// @module-tag long
// Nights on call: each incident is solved by typing only what dcosctl suggests, from `dcosctl status` on. See `spendNight`.
import { mkdtempSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { createRunName } from '../../../src/engine/runs.ts'
import { parseManifest, serializeManifest } from '../../../src/store/manifest.ts'
import { createBackupSignature } from '../../../src/store/signed.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { ownKey } from '../../utils/signing.ts'
import { cronHost, cronUnavailable } from '../helpers/cron-host.ts'
import { incidents } from '../helpers/incidents.ts'
import { spendNight } from '../helpers/on-call.ts'
import { clusterFileOf } from '../helpers/operator.ts'
import { keepTranscript, nightOf, type OpenScene, sceneOf, untilHealthy } from '../helpers/scene.ts'

const why = notInstalled(['tmux']) ?? labUnavailable({ s3: false })

describe('nights on call', unless(why), () => {
  let folder = ''
  let lab: Lab
  let scene: OpenScene

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-on-call-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 2, s3: false })
    scene = sceneOf(lab)
    await untilHealthy(scene.desk)
    expect(await scene.desk.type('dcosctl backup')).toMatchObject({ exit: 0 })
  })
  afterAll(async () => {
    scene?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test.each(incidents)('$name', async incident => {
    await incident.happens(scene)

    const night = await nightOf(scene, incident)

    keepTranscript(incident.name, night)
    if (incident.cause) expect(night.transcript.replace(/^.*\n/, '')).toMatch(incident.cause)
    expect(night.isSolved, night.transcript).toBe(true)
    expect(await incident.isOver(scene), night.transcript).toBe(true)
  })

  test.skipIf(cronUnavailable())('nightly backups stopped days ago, and nobody noticed', async () => {
    const host = await cronHost(lab, 1)
    onTestFinished(() => host.end())
    const store = { directory: join(host.folder, 'backups') }
    writeFileSync(join(host.folder, 'dcosctl.yaml'), stringify({ ...clusterFileOf(lab, store.directory), store }))
    expect(await host.type('mkdir backups; dcosctl backup')).toMatchObject({ exit: 0 })
    backdate(join(store.directory, 'lab'), host.begun()[0] ?? '', 4)
    // This host's records have the backup's first name.
    rmSync(join(host.home, '.local/state/dcosctl/lab'), { recursive: true })

    const night = await spendNight(
      async line => {
        const { exit, stdout, stderr } = await host.type(line)
        return { exit, text: `${stdout}${stderr}`.trimEnd().split('\n') }
      },
      () => undefined,
    )

    keepTranscript('nightly backups stopped', night)
    expect(night.transcript).toContain('No backup since')
    expect(night.isSolved, night.transcript).toBe(true)
    expect(Object.keys(host.crontabs())).toEqual(['dcosctl-lab'])
  })
})

/** Makes a backup older. A faked clock would not: dcosctl notices it, and dates the backup by the masters'. */
function backdate(folder: string, backup: string, days: number): void {
  const then = new Date(Date.now() - days * 86_400_000)
  const name = createRunName(then, backup.slice(-4))
  renameSync(join(folder, backup), join(folder, name))
  const path = join(folder, name, 'manifest.json')
  const times = { started: then.toISOString(), finished: then.toISOString() }
  const bytes = serializeManifest({ ...parseManifest(readFileSync(path)), ...times, backup: name })
  writeFileSync(path, bytes)
  writeFileSync(`${path}.sig`, createBackupSignature(bytes, ownKey))
  utimesSync(path, then, then)
}
