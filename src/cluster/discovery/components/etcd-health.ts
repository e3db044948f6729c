// Asks etcd whether it can serve requests.
import { ignoreMissing } from '../../../base/errors.ts'
import { PortClosedError } from '../../../clients/ssh/errors.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import { queryNodesUntilOneAnswers } from '../first-that-answers.ts'

/**
 * Returns the master that answered, if its etcd has an alarm or no leader (etcd, etcdhttp/metrics.go).
 * A closed port says nothing: DC/OS has etcd only from 2.1 on.
 * @throws if none answers, as in DC/OS Enterprise, which secures etcd with TLS
 */
export const findMasterWithUnhealthyEtcd = (ctx: ClusterContext): Promise<NodeName | undefined> =>
  queryNodesUntilOneAnswers(listMasterNames(ctx), async masterName => {
    const client = createNodeServiceHttpClient(ctx, masterName, { ports: [2379], label: 'etcd', loopback: true })
    const response = await ignoreMissing(client.request({ path: '/health' }), error => error instanceof PortClosedError)
    return /"health": ?"false"/.test(response?.body.toString() ?? '') ? masterName : undefined
  })
