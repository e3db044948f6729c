// All masters and the control host are lost. The store, the keys and what dcosctl prints bring the cluster back.
import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { bestMesos } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { expectShortRun, expectShortScreen } from '../../utils/screen.ts'
import { operatorOf } from '../helpers/operator.ts'
import { recoverySite } from '../helpers/recovery-site.ts'

const missing = labUnavailable({ s3: false }) ?? databasesMissing()

describe(`with ${bestMesos()} Mesos, a lost cluster`, unless(missing), () => {
  const site = recoverySite({ masters: 3, agents: 2 }, folder => {
    execFileSync('age-keygen', ['-o', join(folder, 'age.key')], { stdio: 'ignore' })
    return { encryption: [execFileSync('age-keygen', ['-y', join(folder, 'age.key')], { encoding: 'utf8' }).trim()] }
  })
  const { type, on } = site
  const identity = `--age-identity ${join(site.folder, 'age.key')}`

  test('is not recovered while it works', async () => {
    await on('m2', 'mkdir -p /var/lib/dcos/marathon && echo OWN=setting >/var/lib/dcos/marathon/environment')
    await type('backup')

    expect(await type(`recover latest ${identity} --confirm lab`, 10)).toContain('needs no recovery')
  })

  test('comes back with its tasks, its etcd key, its user and its files', async () => {
    // The agent remembers a fencing token that is lost with the masters.
    await on('a1', "mkdir -p -m 700 /var/lib/dcosctl && echo '5000 a-lost-run' >/var/lib/dcosctl/token")
    const [signer] = /SHA256:[\w+/]{43}/.exec(await type('backup show latest')) ?? []
    const [tasks, databases] = [await site.readTasks(), await site.readDatabases()]
    const fingerprints = await site.lose('m1', 'm2', 'm3')
    await site.operator.close()
    site.operator = operatorOf(site.lab, { name: 'new-desk' })
    for (const lost of [site.operator.configPath, site.operator.stateHome]) rmSync(lost, { recursive: true })

    expect(await type(`init --from ${site.folder} --signer ${signer} ${identity}`)).toContain('dcosctl status')
    const status = (await site.operator.dcosctl(['status'])).stdout
    expect(status).toContain('dcosctl recover latest')
    expectShortScreen(status, 25)
    const refusal = await type('recover latest', 10)
    expect(refusal).toContain('m1, m2 and m3 have new host keys')
    const whole = refusal
      .replace(/.*The whole command: dcosctl /, '')
      .replace(/(--fingerprint 'SHA256:…' ){3}/, `${fingerprints} `)
      .replace('FILE', join(site.folder, 'age.key'))
      .replace("'…' ", 'fire')
    const recover = `recover latest ${identity} --confirm lab`
    expect(await type(`${recover} ${fingerprints}`, 10)).toContain('--accept empty-machine')
    expect(await on('m1', 'ls /var/lib /opt /etc')).not.toMatch(/dcos|mesosphere/)
    const { exit, stdout, stderr } = await site.operator.dcosctl(whole.split(' '), { timeout: 500 })
    expect(exit, stderr).toBe(0)
    expectShortRun(stderr + stdout, { summary: 13, run: 25 })

    expect(await site.readTasks()).toEqual(tasks)
    expect(await site.readDatabases()).toEqual(databases)
    expect(databases).toEqual({ keys: ['old', 'old', 'old'], users: expect.arrayContaining(['old-user']) })
    expect(await on('m2', 'cat /var/lib/dcos/marathon/environment')).toBe('OWN=setting')
    await site.expectWorkingCluster('/new')
    await type('node restart a1 --reason test --confirm lab')
  })
})
