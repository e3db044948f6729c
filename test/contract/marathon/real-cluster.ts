// A cluster that runs somewhere else. Its Mesos is only asked what the agents offer.
import { setTimeout as sleep } from 'node:timers/promises'
import { fieldsOf } from '../../lab/real-mesos/cluster-state.ts'
import { type Json, listAt, numberAt, objectAt, parseJson, textAt } from '../../lab/services/json.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import type { Agent, Cluster } from './cluster.ts'

export async function connectToCluster(marathonUrl: string, mesosUrl: string): Promise<Cluster> {
  const state = parseJson(await (await fetch(`${mesosUrl}/state`)).text())
  const localRegion = fieldsOf(state)['@region']

  const agents = listAt(state, 'slaves')
    .filter(makesOffers)
    .map((agent): Agent => {
      const host = textAt(agent, 'hostname')
      const fields = fieldsOf(agent)
      const isRemote = '@region' in fields && fields['@region'] !== localRegion
      return {
        host,
        fields: { ...fields, hostname: host },
        gpus: numberAt(objectAt(agent, 'resources'), 'gpus'),
        isRemote,
      }
    })

  return { agents, pass: sleep, call: (method, path, body) => send(method, `${marathonUrl}${path}`, body) }
}

function makesOffers(agent: Json): boolean {
  const { active, deactivated, unreserved_resources } = Object(agent)
  return active && !deactivated && numberAt(unreserved_resources, 'cpus') > 0
}

async function send(method: string, url: string, body: unknown): Promise<{ status: number; answer: Json }> {
  const response = await fetch(url, {
    method,
    headers: { 'Content-Type': 'application/json' },
    signal: AbortSignal.timeout(hangLimitMs),
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const text = await response.text()
  return { status: response.status, answer: text === '' ? '' : parseJson(text) }
}
