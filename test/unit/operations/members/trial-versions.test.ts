// @module-tag extended
// @module-tag rounds
// On any release and with any damage, a trial that may leave the data on the member finds what a comparison finds.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import type { ZookeeperServerState } from '../../../../src/clients/zookeeper/session/four-letter.ts'
import { ensureRelease, releases } from '../../../lab/zookeeper-releases.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { choosePartners } from '../../../utils/sampling.ts'
import { ensembleUnavailable, jars } from '../../clients/zookeeper/ensemble.ts'
import { damages, writeHistory } from './damaged-files.ts'
import { copyOf, runTrial, type TrialOptions } from './loopback-trial.ts'

const layouts = [
  ...([...releases, 'debian'] as const).map(release => [release, 'a member'] as const),
  ['3.8.6', 'standalone'] as const,
]
const changedStarts: Readonly<Record<string, Partial<TrialOptions>>> = {
  'no live server': { liveState: undefined },
  'no digests': { jvmFlags: ['-Dzookeeper.digest.enabled=false'] },
  'compressed snapshots': { jvmFlags: ['-Dzookeeper.snapshot.compression.method=gz'] },
  'an option that Java refuses': { jvmFlags: ['-XX:+NoSuchOption'] },
  'another folder': { readsElsewhere: true },
}
const reason = ensembleUnavailable ?? notInstalled(['/usr/share/java/ivy.jar'])
const realDamages = (Object.keys(damages) as (keyof typeof damages)[]).filter(name => name !== 'no damage')

for (const layout of layouts) {
  const [release, role] = layout
  describe(`${release} as ${role}`, unless(reason), () => {
    const history = mkdtempSync(join(tmpdir(), 'dcosctl-test-'))
    afterAll(() => rmSync(history, { recursive: true }))
    let written: Promise<ZookeeperServerState> | undefined

    /** Returns true if the data was moved. */
    async function expectSameResult(damage: keyof typeof damages, changes: Partial<TrialOptions> = {}) {
      const classPath = release === 'debian' ? jars : [`${ensureRelease(release)}/*`]
      const server = { classPath, isStandalone: role === 'standalone' }
      written ??= writeHistory(history, server)
      // 3.4 runs the only voter as standalone, but not a member of three.
      const liveState = { ...(await written), mode: server.isStandalone ? 'standalone' : 'follower' } as const
      const options = { ...server, liveState, ...changes }
      const dataDir = copyOf(history)
      await damages[damage](dataDir, server)

      const compared = await runTrial(dataDir, { ...options, hasOtherPrograms: true })
      const { result, hasMovedData } = await runTrial(dataDir, options)

      expect(result).toEqual(compared.result)
      return hasMovedData
    }

    test('with no damage', async () => {
      expect(await expectSameResult('no damage')).toBe(/^3\.[45]\./.test(release))
    })

    test.for(choosePartners(layout, layouts, realDamages))('with %s', async damage => {
      await expectSameResult(damage)
    })

    test.for(choosePartners(layout, layouts, Object.entries(changedStarts)))(
      'with %s at its next start',
      async ([, changes]) => {
        expect(await expectSameResult('no damage', changes)).toBe(true)
      },
    )
  })
}
