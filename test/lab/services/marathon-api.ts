// Answers a request to the leading simulated Marathon.
import { toAbsoluteAppId } from '../../../src/clients/marathon/ids.ts'
import { type Answer, json, type Request } from './http.ts'
import { type Json, parseJson } from './json.ts'
import { type App, Refused } from './marathon-app.ts'
import type { MarathonState } from './marathon-state.ts'
import {
  appView,
  definitionView,
  deployments,
  groupView,
  info,
  type MarathonFacts,
  notFound,
  podStatus,
  queue,
  readinessViews,
  taskViews,
} from './marathon-views.ts'
import { type Call, writes } from './marathon-writes.ts'

export async function answerAsLeader(
  request: Omit<Request, 'headers'>,
  state: MarathonState,
  facts: MarathonFacts,
): Promise<Answer> {
  const { method, path, query } = request
  const [, topic = '', rest = ''] = /^\/v2\/(\w+)(\/.*)?$/.exec(path) ?? []
  const call = { state, id: toAbsoluteAppId(rest), query, body: null }
  const [read, write] = [method === 'GET' && reads[topic], writes[`${method} ${topic}`]]
  try {
    if (read) return json(read(facts, call))
    if (write) return await write({ ...call, body: method === 'DELETE' ? null : bodyOf(await request.body()) })
    return json({ message: `The lab does not simulate ${method} ${path}` }, 404)
  } catch (error) {
    if (error instanceof Refused) return error.answer
    throw error
  }
}

function bodyOf(text: string): Json {
  try {
    return parseJson(text)
  } catch (error) {
    throw new Refused(400, text === '' ? 'Please specify data in JSON format' : 'Invalid JSON', {
      details: String(error),
    })
  }
}

const reads: Readonly<Record<string, (facts: MarathonFacts, call: Call) => Json>> = {
  info: (facts, { state }) => info(facts, state.settings),
  leader: ({ leader = '' }) => ({ leader }),
  deployments: (facts, { state }) => deployments(facts, state),
  queue: (_, { state }) => queue(state),
  tasks: (_, { state }) => ({ tasks: state.apps.flatMap(app => (app.kind === 'app' ? taskViews(state, app) : [])) }),

  apps(facts, { state, id: path, query }) {
    const showsFailure = path !== '/' || query.getAll('embed').some(name => /(lastTaskFailure|failures)$/.test(name))
    const showsReadiness = query.getAll('embed').some(name => name.endsWith('.readiness'))
    const view = (app: App) => {
      const lastTaskFailure = showsFailure && state.failures.lastOf(app)
      return {
        ...appView(facts, state, app),
        ...(lastTaskFailure && { lastTaskFailure }),
        ...(showsReadiness && { readinessCheckResults: readinessViews(state, app.id) }),
      }
    }
    if (path === '/') return { apps: state.apps.filter(({ kind }) => kind === 'app').map(view) }
    const [, id = path, versions, version] = /^(.+)(\/versions)(?:\/([^/]+))?$/.exec(path) ?? []
    const app = state.find('app', id)
    if (!app) throw notFound(`App '${id}'`)
    if (!versions) return { app: view(app) }
    if (!version) return { versions: state.versionsOf(id).map(each => each.version) }
    if (Number.isNaN(Date.parse(version)))
      throw new Refused(422, `Invalid timestamp provided '${version}'. Expecting ISO-8601 datetime string.`)
    const then = state.versionsOf(id).find(each => each.version === version)
    if (!then) throw new Refused(404, `App '${id}' does not exist in version ${version}`, { details: [] })
    return definitionView(then)
  },

  pods(facts, { state, id: path }) {
    const [id = '', part] = path.split('::')
    const pods = state.apps.filter(each => each.kind === 'pod' && (id === '/' || each.id === id))
    const views = pods.map(pod => (part === 'status' ? podStatus(facts, pod) : definitionView(pod)))
    if (id === '/') return views
    if (!views[0]) throw new Refused(404, `{"message": "pod with ${id} does not exist"}`, { details: [] })
    if (part?.startsWith('versions/')) {
      const then = state.versionsOf(id).find(({ version }) => part === `versions/${version}`)
      if (!then) throw new Refused(404, `{"message": "Pod '${id}' does not exist"}`)
      return definitionView(then)
    }
    return part === 'versions' ? state.versionsOf(id).map(({ version }) => version) : views[0]
  },

  groups(facts, { state, id, query }) {
    if (!state.hasGroup(id)) throw notFound(`Group '${id}'`)
    return groupView(facts, state, id, query.getAll('embed'))
  },
}
