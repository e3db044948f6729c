// A drill's server has a network of its own. That needs namespaces, so it runs where a lab can.
import { expect, test } from 'vitest'
import { labUnavailable } from '../../lab/lab.ts'
import { startDrillServer } from '../../unit/backup/verify/drill-server.ts'
import { ensembleUnavailable } from '../../unit/clients/zookeeper/ensemble.ts'
import { unless } from '../../utils/needs.ts'

test(
  'others on the machine cannot connect to it',
  unless(labUnavailable({ s3: false }) ?? ensembleUnavailable),
  async () => {
    const { readAsStranger } = await startDrillServer()

    await expect(readAsStranger()).rejects.toThrow('ECONNREFUSED')
  },
)
