// @module-tag extended
// @module-tag long
// Nights on call in which a wrong suggestion would cost data. Backups are in S3. See `spendNight`.
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parseDocument } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { allApps, type Incident, program, type Scene } from '../helpers/incidents.ts'
import { appsNow, beginToDeploy } from '../helpers/lab-apps.ts'
import { holderSession, onNode } from '../helpers/lab-cluster.ts'
import { giveKey, keepTranscript, nightOf, type OpenScene, sceneOf, untilHealthy } from '../helpers/scene.ts'

const change = ({ lab }: Scene, words: string) =>
  onNode(lab, 'm1', `${program('change-znodes.ts')} ${lab.node('m1').address}:2181 ${words}`, 100)
const count = async ({ lab }: Scene, path: string) =>
  (await onNode(lab, 'm1', `${program('znodes.ts')} ${lab.node('m1').address}:2181 ${path}`, 100)).trim().split('\n')
    .length
const backUp = async ({ desk }: Scene) => (await desk.type('dcosctl backup --json 2>/dev/null | jq -r .run')).text[0]

function setInClusterFile({ desk }: Scene, keys: readonly string[], value: unknown): void {
  const path = join(desk.home, 'dcosctl.yaml')
  const file = parseDocument(readFileSync(path, 'utf8'))
  file.setIn(keys, value)
  writeFileSync(path, String(file))
}

const reinstall = `
  systemctl stop dcos-mesos-slave
  rm -r /var/lib/mesos/slave/meta /etc/ssh/ssh_host_ed25519_key*
  ssh-keygen -qt ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
  systemctl restart ssh dcos-mesos-slave
  ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub`

const fillSandboxes = `
  systemctl stop dcos-mesos-slave
  cp -a /var/lib/mesos /root/mesos
  mount -t tmpfs -o size=200m,mode=755 tmpfs /var/lib/mesos
  cp -a /root/mesos/. /var/lib/mesos
  systemctl start dcos-mesos-slave
  sleep 5
  dd if=/dev/zero of=/var/lib/mesos/output bs=4k 2>/dev/null || true
  ls /var/lib/simulated-docker/images`

const noted = { fingerprint: '', images: '' }

const incidents: readonly Incident[] = [
  {
    name: 'the key for S3 was replaced',
    cause: /^The backups can't be read.*access\s+key\s+OLDKEY/s,
    happens: async ({ desk }) => giveKey(desk, { accessKey: 'OLDKEY', secretKey: 'old' }),
    asked: [
      {
        words: /keep the right key in a profile in ~\/.aws, and name that in the cluster file, under store.s3/,
        async does(scene) {
          const { accessKey, secretKey } = scene.lab.description.s3 ?? expect.unreachable()
          const profile = `[new]\naws_access_key_id = ${accessKey}\naws_secret_access_key = ${secretKey}\n`
          appendFileSync(join(scene.desk.home, '.aws/credentials'), profile)
          setInClusterFile(scene, ['store', 's3', 'profile'], 'new')
        },
      },
    ],
    isOver: async ({ desk }) =>
      (await desk.type("dcosctl backup list --json | jq -e '.whole | length == 2'")).exit === 0,
  },
  {
    name: 'a script deleted a subtree, and the newest backup lacks it, too',
    cause: /^ZooKeeper has .*down\s+from/s,
    async happens(scene) {
      await change(scene, "create /carts '' $(seq -f 'create /carts/c%g x' 200)")
      await backUp(scene)
      await change(scene, "$(seq -f 'delete /carts/c%g' 200) delete /carts")
      await backUp(scene)
    },
    isOver: async scene => (await count(scene, '/carts')) === 201,
  },
  {
    name: 'a restore that deletes has stopped half way, and its laptop is gone',
    cause: /^The restore of path:\/shop from \S+ with --how mirror/,
    async happens(scene) {
      await change(scene, "create /shop ''")
      const old = await backUp(scene)
      await change(scene, "$(seq -f 'create /shop/o%g x' 100)")
      await backUp(scene)
      const restore = `dcosctl restore ${old} --only path:/shop --how mirror --confirm lab --progress jsonl`
      await scene
        .colleague('laptop')
        .type(`{ ${restore} 2>&1 & echo $! >pid; wait; } | { grep -q step-started; kill -9 $(cat pid); }`)
      scene.isLost('laptop')
      // It is too fast to be killed in the middle of its step.
      await change(scene, "$(seq -f 'delete /shop/o%g' 50) create /shop/new x")
      await until('nobody drives the run', 60, async () => (await holderSession(scene.lab, 'm1')) === 'nobody', 1000)
      await backUp(scene)
    },
    isOver: async scene => (await count(scene, '/shop')) === 102,
  },
  {
    name: 'a release by hand never ends, and the newest backup has it',
    cause: /^The deployment of \/shop\/web has been stuck since.*waits\s+for\s+CPUs.*\n~ \/shop\/web +cpus/s,
    async happens(scene) {
      setInClusterFile(scene, ['checks', 'limits', 'deployments-end'], 0)
      await beginToDeploy(scene.lab, '/shop/web', { cpus: 900 })
      await backUp(scene)
    },
    isOver: async scene => (await appsNow(scene.lab)).get('/shop/web')?.cpus !== 900 && allApps(scene),
  },
  {
    name: 'one agent was reinstalled, and the disk of another is full',
    cause: /^The host key of a1.*?\/var\/lib\/mesos on a2 is full/s,
    fingerprint: () => noted.fingerprint,
    async happens({ lab }) {
      await lab.fault('leftovers', 'a2')
      noted.images = await onNode(lab, 'a2', fillSandboxes, 100)
      noted.fingerprint = (await onNode(lab, 'a1', reinstall, 100)).trim()
    },
    isOver: async ({ lab }) => (await onNode(lab, 'a2', 'ls /var/lib/simulated-docker/images')) === noted.images,
  },
]

describe('nights on call', unless(notInstalled(['tmux']) ?? labUnavailable()), () => {
  let folder = ''
  let lab: Lab
  let scene: OpenScene

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-on-call-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2 })
    scene = sceneOf(lab)
    await untilHealthy(scene.desk)
    expect(await scene.desk.type('dcosctl backup')).toMatchObject({ exit: 0 })
  })
  afterAll(async () => {
    scene?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test.each(incidents)('$name', async incident => {
    await incident.happens(scene)

    const night = await nightOf(scene, incident)

    keepTranscript(incident.name, night)
    expect(night.isSolved, night.transcript).toBe(true)
    expect(await incident.isOver(scene), night.transcript).toBe(true)
    if (incident.cause) expect(night.transcript.replace(/^.*\n/, '')).toMatch(incident.cause)
  })
})
