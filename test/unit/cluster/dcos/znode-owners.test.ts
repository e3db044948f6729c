import { expect, test } from 'vitest'
import { nameZnodesByOwner } from '../../../../src/cluster/dcos/znode-owners.ts'

test('a plan names the znodes of DC/OS by their services, once and sorted', () => {
  const paths = [
    '/app/config',
    '/marathon/state/instance/f/shop_web.v2.instance-2e61a042-08fb-11f2-b4a3-da8e80395e68',
    '/marathon/state/apps/c/data_inv/2027-01-05T12:06:51.766Z',
    '/marathon/state/apps/c/data_inv',
    '/marathon/state/group/2/root',
    '/dcos-service-data__kafka/Tasks',
  ]

  expect(nameZnodesByOwner(paths)).toEqual([
    'of /data/inv',
    'of /shop/web.v2',
    'of data/kafka',
    'of Marathon',
    '/app/config',
  ])
})
