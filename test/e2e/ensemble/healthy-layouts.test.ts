// @module-tag extended
// @module-tag rounds
// The checks of the next start, boot and election raise no false alarm, however a healthy server is installed.
import { describe, expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne } from '../../utils/sampling.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { expectExit, maintain } from '../helpers/maintenance.ts'

const reboot = maintain('--members', '--reboot', 'always')
const restart = ['node', 'restart', '--members', '--reason', 'a test', '--confirm', 'lab']

interface Case {
  readonly title: string
  readonly profile?: string
  readonly command: readonly string[]
  readonly shared: LayoutOptions
  readonly exceptions: Readonly<Record<string, LayoutOptions>>
}

const cases: readonly Case[] = [
  {
    title: "Debian's package, a forking unit, and a folder of the server's user",
    command: reboot,
    shared: { version: '3.8.6' },
    exceptions: {
      zk1: { version: 'debian' },
      zk2: { archive: 'link', start: 'forking', dataLogDir: '/srv/txlog' },
      zk3: { archive: 'folder', owner: 'user', ownJar: true, dataDir: '/opt/zookeeper/data' },
    },
  },
  {
    title: 'CentOS 7, with 3.4 and members by address',
    profile: 'el7',
    command: reboot,
    shared: { version: '3.4.14', byAddress: true },
    exceptions: { zk2: { archive: 'link', start: 'forking' }, zk3: { archive: 'folder' } },
  },
  {
    title: 'a dynamic file, with another unit, user and port',
    profile: 'zk1=el7,zk2=noexec-tmp',
    command: reboot,
    shared: { dynamic: true, unit: 'coordination', user: 'zk', clientPort: 12181 },
    exceptions: { zk3: { archive: 'link' } },
  },
  {
    title: 'servers that were started by hand',
    command: restart,
    shared: { version: '3.8.6' },
    exceptions: {
      zk1: { version: 'debian', start: 'zkServer.sh' },
      zk2: { archive: 'link', start: 'zkServer.sh' },
      zk3: { start: 'nohup' },
    },
  },
]

const chosenCases = [reboot, restart].flatMap(command => chooseOne(cases.filter(each => each.command === command)))

describe('healthy members', unless(labUnavailable({ s3: false })), () => {
  test.for(chosenCases)('$title', async ({ profile, command, shared, exceptions }) => {
    const site = await openSite(3, { profile })
    onTestFinished(() => site.close())
    await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], shared, exceptions)

    const said = await expectExit(await site.operatorFor('zk1'), 0, command)

    expect(said).not.toMatch(/ ! |Warning|left out/)
  })
})
