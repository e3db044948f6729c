// Teams that don't wait for an upgrade: they scale /busy/api, and replace one app in /preview by the next.
// Usage: busy-teams.ts MASTER…  Prints each change that Marathon has taken.
import { setTimeout as sleep } from 'node:timers/promises'

const masters = process.argv.slice(2)
const app = { cmd: 'sleep infinity', cpus: 0.1, mem: 32 }

/** Tries until a Marathon takes it. One that dies may have done it without an answer. */
async function change(method: 'PUT' | 'DELETE', id: string, definition?: object): Promise<void> {
  for (;;) {
    for (const master of masters) {
      const request = {
        method,
        body: definition ? JSON.stringify(definition) : null,
        signal: AbortSignal.timeout(5000),
      }
      const answer = await fetch(`http://${master}:8080/v2/apps${id}`, request).catch(() => undefined)
      if (answer?.ok || (method === 'DELETE' && answer?.status === 404)) return console.log(method, id)
    }
    await sleep(1000)
  }
}

const isAtRest = () =>
  fetch(`http://${masters[0]}:8080/v2/deployments`, { signal: AbortSignal.timeout(5000) })
    .then(async answer => (await answer.text()).trim() === '[]')
    .catch(() => false)

for (let round = 1; ; round++) {
  await change('PUT', '/busy/api', { ...app, instances: round % 2 === 1 ? 3 : 1 })
  await change('PUT', `/preview/pr-${round}`, app)
  if (round > 1) await change('DELETE', `/preview/pr-${round - 1}`)
  // An upgrade begins only at a moment without deployments, so there must be one on a slow machine too.
  while (!(await isAtRest())) await sleep(500)
  await sleep(6000)
}
