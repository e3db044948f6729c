// What goes wrong around an upgrade at night. Each begins on a cluster that was not upgraded yet, and is over when all nodes run the new version.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../lab/deadline.ts'
import type { Desk } from './desk.ts'
import type { Incident, Scene } from './incidents.ts'
import { appsNow, deleteApp } from './lab-apps.ts'
import {
  agentsOf,
  executionsOfAll,
  holderSession,
  isSwapping,
  mastersOf,
  onNode,
  swapTakes,
  versionOn,
} from './lab-cluster.ts'

const upgrade = 'dcosctl upgrade --confirm lab'

const isUpgraded = async ({ lab }: Scene) => {
  const versions = await Promise.all([...mastersOf(lab), ...agentsOf(lab)].map(node => versionOn(lab, node)))
  return new Set(versions).size === 1 && versions[0] !== lab.description.version
}

/** Upgrades on that workstation until the first master is under way; then its dcosctl gets the signal. */
async function upgradeUntil(signal: 'SIGKILL' | 'SIGINT', { lab }: Scene, at: Desk) {
  const typed = at.type(`${upgrade} --progress plain & echo $! >pid; wait $!`, 900)
  await until('a master is upgraded', 400, () => mastersOf(lab).some(node => isSwapping(lab, node)), 200)
  process.kill(Number(readFileSync(join(at.home, 'pid'), 'utf8')), signal)
  await typed
  await until('nobody drives the run', 60, async () => (await holderSession(lab, 'm1')) === 'nobody', 500)
}

export const upgradeIncidentsByKind: Readonly<Record<string, readonly Incident[]>> = {
  'another run is in the way': [
    {
      name: 'a paused upgrade blocks the restore of an app',
      first: 'dcosctl restore latest --only marathon',
      async happens(scene) {
        await scene.desk.type('dcosctl backup')
        await upgradeUntil('SIGINT', scene, scene.colleague('anas-desk'))
        // The run pauses as soon as the script has ended, maybe on the master that is asked here.
        await until('Marathon answers', 60, () => appsNow(scene.lab).catch(() => undefined), 500)
        await deleteApp(scene.lab, '/shop/web')
      },
      isOver: async ({ lab }) => (await appsNow(lab)).has('/shop/web'),
    },
    {
      name: 'a colleague upgrades at the same time',
      first: 'dcosctl upgrade',
      async happens(scene) {
        // Whether it succeeds is seen on the nodes.
        void scene
          .colleague('anas-desk')
          .type(upgrade, 900)
          .catch(() => undefined)
        await until('she has the lock', 60, async () => (await holderSession(scene.lab, 'm1')) !== 'nobody', 500)
      },
      isOver: async scene => {
        const counts = await executionsOfAll(scene.lab, [...mastersOf(scene.lab), ...agentsOf(scene.lab)])
        return (await isUpgraded(scene)) && Object.values(counts).every(count => count === 1)
      },
    },
    {
      name: 'a colleague has paused an upgrade, and you want to upgrade',
      first: 'dcosctl upgrade',
      happens: scene => upgradeUntil('SIGINT', scene, scene.colleague('anas-desk')),
      isOver: isUpgraded,
    },
  ],
  'a disk is full': [
    {
      name: 'dcosctl has no disk space on a master when it upgrades',
      first: 'dcosctl upgrade',
      happens: ({ lab }) => lab.fault('disk-full', 'm2'),
      asked: [{ words: /free space|what fills/, does: ({ lab }) => lab.fault('disk-full', 'm2', 'off') }],
      isOver: isUpgraded,
    },
  ],
  'an installation is cut off': [
    {
      name: 'an agent reboots in the middle of its upgrade',
      async happens({ lab, desk }) {
        swapTakes(lab, 15, agentsOf(lab))
        const typed = desk.type(upgrade, 900)
        const agent = await until(
          'an agent is upgraded',
          600,
          () => agentsOf(lab).find(node => isSwapping(lab, node)),
          200,
        )
        await lab.fault('reboot', agent)
        await typed
      },
      isOver: isUpgraded,
    },
    {
      name: 'the installation is cut off on every master in turn',
      first: 'dcosctl upgrade',
      async happens({ lab }) {
        const script = 'echo archiving >/var/lib/lab/settings/pkgpanda-dies'
        await Promise.all(mastersOf(lab).map(node => onNode(lab, node, script)))
      },
      isOver: isUpgraded,
    },
  ],
  'nobody drives the run': [
    {
      name: 'dcosctl was killed in the middle of an upgrade',
      happens: scene => upgradeUntil('SIGKILL', scene, scene.desk),
      isOver: isUpgraded,
    },
    {
      name: 'the laptop with the journal of a paused upgrade is gone',
      async happens(scene) {
        const laptop = scene.colleague('anas-laptop')
        await upgradeUntil('SIGINT', scene, laptop)
        scene.isLost('anas-laptop')
      },
      isOver: isUpgraded,
    },
  ],
}
