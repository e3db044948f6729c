import { expect, test } from 'vitest'
import { isDcosSystemZnode } from '../../../../src/cluster/dcos/znodes.ts'

test("the key that dcos-net keeps in ZooKeeper is DC/OS' own", () => {
  expect(['/navstar_key', '/navstar_key_copy'].filter(isDcosSystemZnode)).toEqual(['/navstar_key'])
})
