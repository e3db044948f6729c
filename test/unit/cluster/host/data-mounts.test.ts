// @module-tag slow
// The mounts at, above and below a service's data, before a boot and after it. The scripts run on a table of mounts.
import { mkdirSync, rmdirSync, symlinkSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { parseKeyValues } from '../../../../src/cluster/dcos/key-values.ts'
import { compareMachineStates, machineScript, parseMachineState } from '../../../../src/cluster/host/machine-state.ts'
import { judgeNextBoot, nextBootScript, suggestMovingData } from '../../../../src/cluster/host/next-boot.ts'
import { fakeHost } from './fake-host.ts'

const findmnt = `#!/bin/sh
cd "\${0%/*}/.."
case $* in
  *' -T '*) awk -v path="$5/" '$2 == "/" || index(path, $2 "/") == 1 { line = $0 } END { print line }' mounts ;;
  *FSTYPE,TARGET) cut -d ' ' -f 1,2 mounts ;;
  *UUID) awk '{ print $2, $1, "rw", $3 }' mounts ;;
  *) awk -v path="$4" '$2 == path { print $1, $3 }' mounts ;;
esac`

const agent = { workDir: '/mesos/slave', dataDir: '', logDir: '' }
const member = { workDir: '', dataDir: '/containers/zk', logDir: '/containers/zk' }

/** Paths are relative to the host's folder, but the script's /var/lib/docker is there too. */
function openNode(folders: Readonly<Record<string, string>>) {
  const { root, write, run } = fakeHost({
    'bin/df': '',
    'bin/sshd': '',
    'bin/unshare': '#!/bin/sh\nexit 1',
    'bin/findmnt': findmnt,
    'bin/mountpoint': '#!/bin/sh\ngrep -q " $2 " "$(dirname "$0")/../mounts"',
    'bin/systemd-escape': '#!/bin/sh\necho "$2" | cut -c 2- | tr / -',
    // It stands for `systemd --test`.
    'bin/timeout': '#!/bin/sh\ncase $* in *--test*) cat "$(dirname "$0")/../dump"; exit ;; esac\nshift\nexec "$@"',
  })
  const paths = Object.entries(folders).map(([name, path]) => [name, path && root + path] as const)
  for (const [, path] of paths) if (path) mkdirSync(path, { recursive: true })
  mkdirSync(`${root}/var/lib/docker`, { recursive: true })
  const variables = { ...Object.fromEntries(paths), services: 'own/own/1', others: '', peerNames: '' }
  const ask = (script: string, mounts: readonly string[]) => {
    const lines = mounts.map(mount => mount.replace(' /', ` ${root}/`).replace('[/', `[${root}/`))
    for (const line of lines) mkdirSync(line.split(' ')[1] ?? '', { recursive: true })
    write('mounts', ['ext4 / /dev/sda1', ...lines, ''].join('\n'))
    return parseKeyValues(run(withVariables(script, variables)).replaceAll(root, ''))
  }
  return {
    root,
    judgeBoot(mounts: readonly string[], pointsInFstab: readonly string[] = []) {
      const toUnit = (point: string) => `${(root + point).slice(1).replaceAll('/', '-')}.mount`
      const dump = pointsInFstab.flatMap(point => {
        write(toUnit(point), `What=files:/export\nWhere=${root}${point}\n`)
        return [
          ...['-> Unit own.service:', `Wants: ${toUnit(point)}`],
          ...[`-> Unit ${toUnit(point)}:`, `Fragment Path: ${root}/${toUnit(point)}`],
        ]
      })
      write('dump', [...dump, 'Action: own.service -> start', ''].join('\n'))
      return judgeNextBoot(ask(nextBootScript, mounts), suggestMovingData, []).problem?.message
    },
    listWhatMatters: (before: readonly string[], after: readonly string[]) =>
      compareMachineStates(
        parseMachineState(ask(machineScript, before), []),
        parseMachineState(ask(machineScript, after), []),
      ).flatMap(({ text, matters }) => (matters ? text : [])),
  }
}

describe.each([
  ["an agent's volumes", agent, '/mesos/slave/volumes'],
  ['one volume', agent, '/mesos/slave/volumes/roles/db/rows'],
  ['the sandboxes', agent, '/mesos/slave/slaves'],
  ["Docker's volumes", agent, '/var/lib/docker/volumes'],
  ["a member's folder", member, '/containers/zk'],
  ['its snapshots', member, '/containers/zk/version-2'],
  ['the folder above it', member, '/containers'],
])('a disk for %s', (_, folders, point) => {
  const disk = [`xfs ${point} /dev/sdb`]

  test('must come with the boot, and be there after it', () => {
    const { judgeBoot, listWhatMatters } = openNode(folders)

    expect(judgeBoot(disk)).toBe(`${point} is mounted, but a boot would not mount it`)
    expect(judgeBoot(disk, [point])).toBeUndefined()
    expect(listWhatMatters(disk, [])).toEqual([`${point} is no longer mounted`])
  })

  test('must not be new', () => {
    const { judgeBoot, listWhatMatters } = openNode(folders)

    expect(judgeBoot([], [point])).toBe(`a boot would mount files:/export on ${point}, where nothing is mounted now`)
    expect(listWhatMatters([], disk)).toEqual([`${point} has /dev/sdb (xfs, rw), which is new`])
  })
})

test('a disk above that of the data counts too', () => {
  const mounts = ['xfs /mesos /dev/sdb', 'xfs /mesos/slave /dev/sdc']

  expect(openNode(agent).judgeBoot(mounts, ['/mesos/slave'])).toBe('/mesos is mounted, but a boot would not mount it')
})

test('so does one to which a link leads, and memory', () => {
  const { root, judgeBoot } = openNode(agent)
  symlinkSync(`${root}/big`, `${root}/mesos/slave/volumes`)

  expect(judgeBoot(['xfs /big /dev/sdb', 'tmpfs /mesos/slave/meta none'])).toBe(
    '/big is mounted, but a boot would not mount it, and /mesos/slave/meta is in memory (tmpfs)',
  )
})

test('what Mesos and Docker mount for tasks does not count, nor a disk beside the data', () => {
  const mounts = [
    ...['/mesos/slave', '/var/lib/docker', '/var/lib/docker/overlay'].map(self => `ext4 ${self} /dev/sda1[${self}]`),
    'ext4 /mesos/slave/slaves/S0/frameworks/F/executors/db/runs/1f/data /dev/sda1[/mesos/slave/volumes/roles/db/rows]',
    'overlay /mesos/slave/provisioner/containers/1f/backends/overlay/rootfses/2e overlay',
    'xfs /mesos/slave/csi/lvm/local/mounts/v1/target /dev/mapper/v1',
    'overlay /var/lib/docker/overlay2/3d/merged overlay',
    'overlay /var/lib/docker/rootfs/overlayfs/3d overlay',
    'xfs /var/lib/docker/devicemapper/mnt/3d /dev/mapper/docker-3d',
    'tmpfs /var/lib/docker/containers/3d/mounts/shm shm',
    'nfs4 /var/lib/docker/volumes/shared/_data files:/shared',
    'ext4 /var/lib/docker/plugins/4c/propagated-mount/v2 /dev/sdf',
    'xfs /mesos/slave2 /dev/sdb',
  ]
  const { judgeBoot, listWhatMatters } = openNode(agent)

  expect(judgeBoot(mounts, ['/mesos/other'])).toBeUndefined()
  expect(listWhatMatters(mounts, [])).toEqual([])
})

test('a planned folder has nothing to do with the other disks below its parent', () => {
  const { root, judgeBoot } = openNode({ ...member, dataDir: '/srv/new', logDir: '/srv/new' })
  rmdirSync(`${root}/srv/new`)

  expect(judgeBoot(['xfs /srv/other /dev/sdb'])).toBeUndefined()
})
