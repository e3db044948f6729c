// Where a night takes place: a lab's cluster, the workstation of the person on call, and those of colleagues.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { repository } from '../../lab/paths.ts'
import { hasKeyAlready } from '../../utils/signing.ts'
import { type Desk, deskOf } from './desk.ts'
import type { Incident, Scene } from './incidents.ts'
import { type Night, type Shell, spendNight } from './on-call.ts'
import { clusterFileOf } from './operator.ts'

export interface OpenScene extends Scene {
  login(host: string): Shell | undefined
  close(): void
}

/** For a machine that has much else to do. */
const enough = { within: '3m', every: '1s', steady: '1s' }

export function sceneOf(lab: Lab): OpenScene {
  const desks = new Map<string, Desk>()
  const sitDown = (name: string, srv?: string): Desk => {
    const desk = deskOf(lab, name, srv)
    desks.set(name, desk)
    hasKeyAlready(join(desk.home, '.local/state'))
    const { s3 } = lab.description
    if (s3) giveKey(desk, s3)
    const file = clusterFileOf(lab, '/srv/backups')
    const ssh = {
      ...file.ssh,
      connectWithin: '20s',
      identities: ['~/.ssh/dcos'],
      knownHosts: ['~/.ssh/known_hosts'],
    }
    const patience = { cluster: { ...enough, within: '1m' }, master: enough, agent: enough }
    writeFileSync(
      join(desk.home, 'dcosctl.yaml'),
      stringify({ ...file, ssh, patience, zookeeper: { sessionTimeout: '20s' } }),
    )
    return desk
  }
  const desk = sitDown('desk')
  return {
    lab,
    desk,
    colleague: name => sitDown(name, dirname(desk.backups)),
    isLost(name) {
      desks.get(name)?.close()
      desks.delete(name)
    },
    login(host) {
      const other = desks.get(host)
      if (other) return shellOf(other)
      if (!lab.description.nodes.some(({ name }) => name === host)) return undefined
      return async line => {
        const { exit, stdout, stderr } = await lab.node(host).exec(line, { timeout: 100 })
        return { exit, text: `${stdout}${stderr}`.trimEnd().split('\n') }
      }
    },
    close() {
      for (const each of desks.values()) each.close()
    },
  }
}

export function giveKey({ home }: Desk, key: { readonly accessKey: string; readonly secretKey: string }): void {
  mkdirSync(join(home, '.aws'), { recursive: true })
  const profile = `[default]\naws_access_key_id = ${key.accessKey}\naws_secret_access_key = ${key.secretKey}\n`
  writeFileSync(join(home, '.aws/credentials'), profile, { mode: 0o600 })
}

const shellOf =
  (desk: Desk): Shell =>
  (line, answer) =>
    desk.type(line, 900, answer)

export const nightOf = (scene: OpenScene, { asked, ...person }: Incident): Promise<Night> =>
  spendNight(shellOf(scene.desk), scene.login, {
    ...person,
    async act(words) {
      const does = asked?.find(({ words: wanted }) => wanted.test(words))?.does
      await does?.(scene)
      return does !== undefined
    },
  })

/** As it is some seconds after a lab's start. */
export const untilHealthy = (desk: Desk): Promise<unknown> =>
  until('dcosctl check exits 0', 120, async () => (await desk.type('dcosctl check')).exit === 0, 500)

/** For people to read: below `.lab/nights` in the repository. */
export function keepTranscript(name: string, { transcript }: Night): void {
  const folder = join(repository, '.lab/nights')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, `${name.replaceAll(/\W+/g, '-')}.txt`), `${transcript}\n`)
}
