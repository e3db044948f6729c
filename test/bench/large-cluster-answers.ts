// What the simulated hosts of the `large-cluster` bench answer. They are the nodes of the fake world, so they know all
// that `utils/fake-node.ts` knows. Teach them more there, or in the tables here.
import type { ServiceResponse } from '../../src/clients/http/service.ts'
import type { FakeNode } from '../utils/fake-node.ts'
import { fakeContext } from '../utils/fake-world.ts'
import { sizesOf, tasksOfApp } from './large-cluster.ts'
import { appStatus, podStatus } from './large-cluster-apps.ts'
import type { ReceivedScript } from './received-script.ts'

interface ScriptAnswer {
  readonly exit?: number
  readonly stdout?: string
}

/** By the name under which a script is exported or, if it is not, by a text that only it has. */
const scripts: Readonly<Record<string, (node: FakeNode, args: readonly string[]) => ScriptAnswer>> = {
  detectStrictModeScript: () => ({ exit: 1 }),
  '# Prints the lock without changing anything.': () => ({ stdout: 'token=0\n' }),
  'command -v gzip && command -v nice': () => ({ exit: 1 }),
  'echo complete=yes': () => ({ stdout: 'complete=yes\n' }),
  'it has no $unit': ({ freeKib }) => ({ stdout: `${freeKib}\n` }),
  'measure "$kind"': () => ({ stdout: 'disk\t1000000000\t100000000\t/\nend\n' }),
  'timeoutGroup -k 5': () => ({}),
  '-o short-iso': () => ({}),
  'uptime; free -m': () => ({}),
  'say empty_log': () => ({ stdout: `now=${Math.floor(Date.now() / 1000)}\nuptime=86400.00\n` }),
}

const unnamedScriptsOfFake = /^date \+%s$|curl -fsSL /

export const ports: Readonly<Record<number, 'http' | 'zookeeper' | 'closed'>> = {
  443: 'closed',
  2181: 'zookeeper',
  2379: 'http',
  5050: 'http',
  5051: 'http',
  8080: 'http',
  8181: 'http',
}

/** JSON by port and path, in place of the fake node's. `null` is 404. */
function buildDocuments(apps: readonly ReturnType<typeof appStatus>[], pods: readonly ReturnType<typeof podStatus>[]) {
  const groups = [...Map.groupBy(apps, ({ id }) => id.replace(/[^/]*$/, ''))].map(([prefix, its]) => ({
    id: prefix.slice(0, -1),
    apps: its,
    pods: pods.filter(({ id }) => id.startsWith(prefix)),
    groups: [],
    dependencies: [],
  }))
  return {
    '2379 /health': { health: 'true' },
    '8080 /v2/apps?embed=apps.counts': { apps },
    '8080 /v2/apps?embed=apps.counts&embed=apps.lastTaskFailure': { apps },
    '8080 /v2/pods/::status': pods,
    '8080 /v2/groups?embed=group.groups&embed=group.apps&embed=group.pods': { id: '/', apps: [], pods: [], groups },
  }
}

const buildOverlayAgent = (ip: string, index: number) => ({
  ip,
  overlays: [{ info: { name: 'dcos', subnet: '9.0.0.0/8' }, subnet: `9.${index >> 8}.${index % 256}.0/24` }],
})

const toResponse = (value: unknown): ServiceResponse => ({
  status: value === null ? 404 : 200,
  headers: {},
  body: Buffer.from(JSON.stringify(value)),
})

/** Its functions throw on a script or request that nobody has taught them. */
export function simulateCluster(agents: number, sizes = sizesOf(agents)) {
  const fake = fakeContext({ agents })
  const apps = Array.from({ length: sizes.apps }, (_, index) => appStatus(index))
  const pods = Array.from({ length: sizes.pods }, (_, index) => podStatus(index))
  fake.marathon.inMesos = {
    TASK_RUNNING: tasksOfApp * (apps.length + pods.flatMap(({ spec }) => spec.containers).length),
  }

  const overlays = new Map(fake.agents.map(({ name, address }, index) => [name, buildOverlayAgent(address, index)]))

  // Each answer is made once: what the cluster does is not what is measured.
  const documents = new Map(
    Object.entries({
      ...buildDocuments(apps, pods),
      '5050 /overlay-master/state': { agents: [...overlays.values()] },
    }).map(([key, value]) => [key, toResponse(value)]),
  )
  const responses = new Map<string, ServiceResponse>()

  async function answerRequest(
    node: FakeNode,
    port: number,
    method: string,
    path: string,
    body = '',
  ): Promise<ServiceResponse> {
    const key = `${port} ${path} ${body}`.trimEnd()
    const unknown = new Error(`the request ${method} ${key}`)
    // Mesos' operator API takes its questions by POST.
    if (method !== 'GET' && !(method === 'POST' && body.includes('"type":"GET_'))) throw unknown
    const known = documents.get(key) ?? responses.get(`${node.name} ${key}`)
    if (known) return known
    if (key === '5051 /overlay-agent/overlay') return toResponse(overlays.get(node.name))
    const response = await node.host.http({ port, path, method, body, timeoutMs: 1000 }).catch(() => undefined)
    if (!response || response.status === 404) throw unknown
    if (node.role === 'master') responses.set(`${node.name} ${key}`, response)
    return response
  }

  const setDocument = (key: string, value: unknown) => void documents.set(key, toResponse(value))
  return { fake, apps, setDocument, answerRequest, answerScript }
}

async function answerScript(node: FakeNode, { name, script, variables, args }: ReceivedScript): Promise<ScriptAnswer> {
  const [, answer] = Object.entries(scripts).find(([key]) => (name ? key === name : script.includes(key))) ?? []
  if (answer) return answer(node, args)
  if (name === undefined && !unnamedScriptsOfFake.test(script))
    throw new Error(`the script that ends with ${JSON.stringify(script.slice(-300))}`)
  return node.host.run(script, { purpose: 'a bench', runAs: 'root', timeoutMs: 1000, variables, args }).catch(() => {
    throw new Error(`the script ${name ?? script}`)
  })
}
