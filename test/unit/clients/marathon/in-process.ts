// The lab's simulated Marathon without a lab: no ZooKeeper, and tasks that start at once.
import type { MarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import type { Answer } from '../../../lab/services/http.ts'
import { type Json, parseJson } from '../../../lab/services/json.ts'
import type { Offer } from '../../../lab/services/lab-messages.ts'
import { answerAsLeader } from '../../../lab/services/marathon-api.ts'
import { OfferRound } from '../../../lab/services/marathon-offers.ts'
import { MarathonState } from '../../../lab/services/marathon-state.ts'
import { withServices } from '../../../utils/fake-apps.ts'
import { recordedSettings } from './recordings.ts'

const nothing = async () => undefined
export const nowhere = {
  children: async () => [],
  read: async () => '',
  readIfThere: nothing,
  ensure: nothing,
  remove: nothing,
  write: nothing,
}

/** Of an agent whose room is never used up. */
export const largeOffer: Offer = {
  ...{ agentId: 'a1', host: '127.0.0.21', role: '', isForAnyRole: true },
  ...{ unreserved: { cpus: 64, mem: 262_144, disk: 524_288 }, reserved: [] },
}

/** The second is for recorded definitions with constraints. */
const agents = {
  offers: [largeOffer, { ...largeOffer, agentId: 'a2', host: 'db-1' }],
  attributes: { a2: { rack: 'r1', '@zone': 'north-1', '@region': 'north' } },
  region: 'north',
}

export class SimulatedMarathon {
  readonly state: MarathonState
  /** What dcosctl has sent, other than questions. */
  readonly changes: string[] = []

  constructor(settings: MarathonSettings = recordedSettings, state = new MarathonState(nowhere, settings, () => 0)) {
    this.state = state
  }

  async call(method: string, path: string, body?: unknown): Promise<{ status: number; answer: Json }> {
    const { status, body: text } = await this.send(method, path, JSON.stringify(body))
    return { status, answer: text === '' ? '' : parseJson(String(text)) }
  }

  send(method: string, url: string, body = ''): Promise<Answer> {
    const [path = '', search] = url.split('?')
    const { apps, deployments, tasks, settings } = this.state
    return answerAsLeader(
      { method, path: decodeURIComponent(path), query: new URLSearchParams(search), body: async () => body },
      this.state,
      {
        address: '127.0.0.11',
        leader: '127.0.0.11:8080',
        elected: true,
        version: `1.${settings.minor}.0`,
        frameworkId: '',
        leaderSince: 0,
        startTime: 0,
        deploymentRuns: false,
        apps,
        deployments,
        tasks,
      },
    )
  }

  /** Ends every deployment that can end. */
  async settle(): Promise<void> {
    const { state } = this
    for (let before: unknown; before !== state.tasks;) {
      before = state.tasks
      await state.reconcile(new OfferRound(agents), message => {
        if (message.kind === 'kill') state.tasks = state.tasks.filter(({ id }) => id !== message.taskId)
        if (message.kind === 'launch')
          state.tasks = [
            ...state.tasks,
            {
              ...message,
              id: message.taskId,
              frameworkId: '',
              role: '*',
              address: agents.offers.find(({ agentId }) => agentId === message.agentId)?.host ?? '',
              state: 'TASK_RUNNING',
              containerId: '',
              executorPid: 0,
              statusUuid: '',
              startingAt: 0,
              runningAt: 0,
              healthyAt: 0,
            },
          ]
      })
    }
  }

  within(ctx: ClusterContext): ClusterContext {
    return withServices(ctx, {
      8080: {
        answer: async ({ method = 'GET', path, body }) => {
          await this.settle()
          if (method !== 'GET') this.changes.push(`${method} ${path}`)
          const { status, headers, body: text } = await this.send(method, path, body)
          return { status, headers: Object.fromEntries(new Headers(headers)), body: Buffer.from(text) }
        },
      },
    })
  }
}
