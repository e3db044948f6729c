// An ensemble whose members are each installed in another way, and a client that counts.
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect } from 'vitest'
import { parse, stringify } from 'yaml'
import { type Counter, startCounter } from '../../lab/counter/counter.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { openSite, type Site } from './ensemble-site.ts'
import { steadySeconds, upgradeTo } from './ensemble-upgrades.ts'
import type { Operator } from './operator.ts'

export const dataInInstallation = '/opt/zookeeper/data'

interface FourLayouts {
  site: Site
  ensemble: Ensemble
  operator: Operator
  counter: Counter
}

/** Call it in a `describe`. The fields are set before its first test. */
export function fourLayouts(version: '3.4.14' | '3.8.6'): FourLayouts {
  const scene = {} as FourLayouts
  beforeAll(async () => {
    scene.site = await openSite(4, { steadySeconds })
    scene.ensemble = await startEnsemble(
      scene.site.lab,
      ['zk1', 'zk2', 'zk3', 'zk4'],
      { version, archive: 'link', observers: ['zk4'], ownJar: true },
      {
        zk2: { archive: 'folder', owner: 'user', start: 'forking', dataDir: dataInInstallation },
        zk3: { owner: 'user', start: 'zkServer.sh', dataDir: dataInInstallation },
        zk4: { archive: 'folder', dataLogDir: '/opt/zookeeper/txlog' },
      },
    )
    ;[scene.operator, scene.counter] = await Promise.all([scene.site.operatorFor('zk1'), startCounter(scene.ensemble)])
  })
  afterAll(() => scene.site?.close())
  return scene
}

/** zk3 was started by hand. Expects a refusal that names its line for the cluster file, and adds that line. */
export async function addAdvisedStartCommand(operator: Operator, nextVersion: '3.5.10' | '3.9.5'): Promise<void> {
  const { exit, stderr } = await operator.dcosctl(upgradeTo(nextVersion))

  expect(exit, stderr).toBe(10)
  const start = /start: (.*start-foreground)/.exec(stderr)?.[1]
  expect(start, stderr).toBeDefined()
  const file = parse(readFileSync(operator.configPath, 'utf8'))
  file.members[2].start = start
  writeFileSync(operator.configPath, stringify(file))
}
