// A fake cluster with the lab's simulated Marathon, Cosmos and SDK scheduler, and an old Kafka.
import type { HttpRequest } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { SimulatedCosmos } from '../../../lab/services/cosmos-api.ts'
import type { JsonObject } from '../../../lab/services/json.ts'
import { answerPlans, type SdkPlan } from '../../../lab/services/sdk-plans.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { SimulatedMarathon } from '../../clients/marathon/in-process.ts'
import { backupWith } from '../restore/restore-backup.ts'

export const password = 'hunter2'

export async function withPackages() {
  const fake = fakeContext({ masters: 1, agents: 1, store: (await backupWith({ 'marathon/groups.json': {} })).store })
  fake.agent('a1').id = 'a1'
  const marathon = new SimulatedMarathon()
  const cosmos = new SimulatedCosmos(async path => (await marathon.call('GET', path)).answer)
  const plans: Record<string, SdkPlan> = { deploy: { steps: ['COMPLETE'] }, recovery: { steps: [] } }
  const sentToCosmos: string[] = []

  async function simulated({ port, loopback, method = 'GET', path, headers = {}, body = '' }: HttpRequest) {
    if (port >= 31000) return answerPlans(plans, path)
    if (port !== 7070 || !loopback) return undefined
    sentToCosmos.push(body)
    return cosmos.answer({ method, path, headers, body: async () => body })
  }
  const { hosts } = marathon.within(fake.ctx)
  const host: ClusterContext['hosts']['host'] = async name => {
    const inner = await hosts.host(name)
    const http = async (request: HttpRequest) => {
      const answer = await simulated(request)
      return answer ? { ...answer, body: Buffer.from(answer.body) } : inner.http(request)
    }
    return { ...inner, http }
  }
  async function put(id: string, fields: JsonObject): Promise<void> {
    const { status, answer } = await marathon.call('PUT', `/v2/apps${id}`, fields)
    if (status > 201) throw new Error(JSON.stringify(answer))
    await marathon.settle()
  }
  const install = (packageName: string, packageVersion: string) =>
    put(`/${packageName}`, cosmos.render({ packageName, packageVersion, options: { service: { password } } }))

  await install('kafka', '2.3.0-1.1.0')
  const ctx: ClusterContext = { ...fake.ctx, hosts: { ...hosts, host } }
  return { ctx, marathon, cosmos, plans, sentToCosmos, put, install }
}
