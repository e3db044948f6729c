// @module-tag extended
// Docker's Calico network after a restore of a real etcd, and after a recovery. Calico's plugin is simulated.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { until } from '../../lab/deadline.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const plugin = 'dcos-calico-libnetwork-plugin'
const turnOn = 'mkdir -p /opt/mesosphere/etc/calico && touch /opt/mesosphere/etc/calico/calico_enabled'

describe("Docker's Calico network", unless(labUnavailable({ s3: false }) ?? databasesMissing()), () => {
  const site = recoverySite({ masters: 1, agents: 1 })
  const { type, on } = site
  const listNetworks = () =>
    on('m1', `curl -s localhost:2379/v2/keys/docker/network/v1.0/network | jq -r '.node.nodes[]?.key'`)
  const readPluginPid = () => on('a1', `systemctl show --value -p MainPID ${plugin}`)
  const untilPluginRuns = () =>
    until('the plugin runs', 60, async () => (await on('a1', `systemctl is-active ${plugin} || true`)) === 'active')

  test('is created again after the restore of a backup that lacks it', async () => {
    await type('backup')
    await on('m1', turnOn)
    await on(
      'a1',
      `printf '[Service]\\nRestart=always\\nRestartSec=2\\nExecStart=/bin/sleep infinity\\nExecStartPost=%s\\n' \\
        '/opt/lab/bin/node /opt/lab/repo/test/lab/services/calico-network.ts ${site.lab.node('m1').address}' \\
        >/etc/systemd/system/${plugin}.service && systemctl start ${plugin}`,
    )
    const lost = await listNetworks()

    await type('restore latest --only etcd --confirm lab')

    expect(await listNetworks()).toMatch(/^\/docker\/\S+$/)
    expect(await listNetworks()).not.toBe(lost)
    await untilPluginRuns()
  })

  test('keeps its id in a restore, which restarts the plugin', async () => {
    await type('backup')
    const [network, pid] = [await listNetworks(), await readPluginPid()]

    expect(await type('restore latest --only etcd --confirm lab')).not.toContain('systemctl')

    await untilPluginRuns()
    expect(await listNetworks()).toBe(network)
    expect(await readPluginPid()).not.toBe(pid)
  })

  test('keeps its id in a recovery', async () => {
    const [network, pid] = [await listNetworks(), await readPluginPid()]
    const fingerprint = await site.lose('m1')

    await Promise.all([
      type(`recover latest ${fingerprint} --accept empty-machine --reason fire --confirm lab`),
      // The lab's installer has no Calico.
      until('etcd runs', 400, async () => (await on('m1', 'pgrep -x etcd || true')) !== '').then(() =>
        on('m1', turnOn),
      ),
    ])

    await untilPluginRuns()
    expect(await listNetworks()).toBe(network)
    expect(await readPluginPid()).not.toBe(pid)
  })
})
