// What the checks that look at nodes themselves tell apart: versions, package swaps, units, DC/OS' own checks, the script.
import { describe, expect, test } from 'vitest'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { verdictOf } from './verdict.ts'

describe('one-version', () => {
  const nodes = ['m1', 'm2', 'm3', 'a1']
  const ask = (fake: FakeContext, version?: string) =>
    verdictOf(fake, { type: 'one-version', nodes, ...(version === undefined ? {} : { version }) })

  test('one version on all nodes is well', async () => {
    const expected = 'one version on all nodes'
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: '2.1.1 on 4 of 4 nodes', expected })
  })

  test('two versions are named with their nodes', async () => {
    const fake = fakeContext()
    fake.node('m2').version = '2.2.1'

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: expect.stringMatching(/2\.1\.1 on (m1|m3|a1).*2\.2\.1 on m2|2\.2\.1 on m2; 2\.1\.1 on/),
      suggestion: expect.stringContaining('dcosctl upgrade'),
    })
  })

  test('one version that is not the wanted one is not well', async () => {
    expect(await ask(fakeContext(), '2.2.1')).toMatchObject({
      passed: false,
      observed: '2.1.1 on a1, m1 to m3',
      expected: '2.2.1',
    })
  })

  test.each(['install_progress', 'active is missing'] as const)('a swap that was cut off (%s) is named', async swap => {
    const fake = fakeContext()
    fake.node('a1').swap = swap

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed: `a1 has an interrupted package installation (${swap})`,
      suggestion: expect.stringContaining('dcosctl run resume'),
    })
  })

  test('a node without a version file, and one that can not be reached, are named', async () => {
    const fake = fakeContext()
    fake.node('m3').version = undefined
    fake.node('m1').reachable = false

    const { observed } = await ask(fake)

    expect(observed).toContain('m3 has no readable /opt/mesosphere/etc/dcos-version.json')
    expect(observed).toContain("m1 can't be checked: m1 can't be reached")
  })
})

describe('node-is-well', () => {
  const ask = (fake: FakeContext) =>
    verdictOf(fake, { type: 'node-is-well', node: 'm1', role: 'master', version: '2.1.1' })
  const observed = async (change: (node: ReturnType<FakeContext['node']>) => void) => {
    const fake = fakeContext()
    change(fake.node('m1'))
    const verdict = await ask(fake)
    return verdict.passed ? 'well' : verdict.observed
  }

  test('version, units and checks as they should be are well', async () => {
    const expected = "DC/OS 2.1.1, services running, DC/OS' own checks passing"
    expect(await ask(fakeContext())).toEqual({ passed: true, observed: 'DC/OS 2.1.1, checks pass', expected })
  })

  test('another version, no version, a cut-off swap and a unit that is down are each said', async () => {
    expect(await observed(node => Object.assign(node, { version: '2.0.0' }))).toBe('it runs 2.0.0')
    expect(await observed(node => Object.assign(node, { version: undefined }))).toBe('it runs an unknown version')
    expect(await observed(node => Object.assign(node, { swap: 'install_progress' }))).toBe(
      'a package installation was interrupted (install_progress)',
    )
    expect(await observed(node => Object.assign(node, { units: ['dcos-mesos-slave'] }))).toBe(
      'dcos-mesos-master is not running',
    )
  })

  test('a public agent is as well as another one', async () => {
    const fake = fakeContext()
    Object.assign(fake.node('a1'), { units: ['dcos-mesos-slave-public'] })

    expect(await verdictOf(fake, { type: 'node-is-well', node: 'a1', role: 'agent', version: '2.1.1' })).toMatchObject({
      passed: true,
    })
  })

  const poststart = (text: string) =>
    observed(node => {
      node.checks = { ...node.checks, 'node-poststart': text }
    })

  test('a check that fails is named with what it said', async () => {
    expect(await poststart('{"status":2,"checks":{"clock_sync":{"status":2,"output":"off by 3 s\\n"}}}')).toBe(
      'check clock_sync says 2: off by 3 s',
    )
  })

  test('a runner that refused and ended with exit 0 is not a pass', async () => {
    expect(
      await poststart('{"error":"One or more requested checks could not be found","checks":["check: not found"]}'),
    ).toBe('the node-poststart checks were not run: One or more requested checks could not be found')
  })

  test('no check at all is a pass for the cluster, but not for a node', async () => {
    expect(await poststart('{"status":0,"checks":{}}')).toBe('no node-poststart check was run')
  })

  test('a runner that says nothing, or no JSON, is not a pass', async () => {
    expect(await poststart('')).toBe('the node-poststart checks did not answer: ""')
    expect(await poststart('sh: dcos-shell: not found')).toContain('did not answer: "sh: dcos-shell: not found"')
  })

  test('a status that no check explains is not a pass', async () => {
    expect(await poststart('{"status":3,"checks":{"a":{"status":0,"output":""}}}')).toContain('ended with status 3')
  })

  test('a cluster check that fails is not well, too', async () => {
    expect(
      await observed(node => {
        node.checks = { ...node.checks, cluster: '{"status":1,"checks":{"mine":{"status":1,"output":"hm"}}}' }
      }),
    ).toBe('check mine says 1: hm')
  })
})

describe('hosts-ready', () => {
  const ask = (change: (fake: FakeContext) => void = () => {}) => {
    const fake = fakeContext()
    change(fake)
    return verdictOf(fake, { type: 'hosts-ready', masters: ['m1', 'm2', 'm3'] })
  }

  test('healthy masters and agents are counted', async () => {
    expect(await ask()).toMatchObject({ passed: true, observed: 'on 6 of 6 nodes' })
  })

  test.each<[string, string, Partial<ReturnType<FakeContext['node']>>]>([
    ['clock: not in sync', 'a1', { hostSays: ['clock=no'] }],
    ['disks: 0.3 GB free on / and 1.1 GB free on /var/lib/dcos', 'a1', { freeKib: 300_000 }],
    ['disks: 0.2 GB free on /', 'a1', { hostSays: ['disk /opt=4000000 300000 /', 'disk /tmp=4000000 200000 /'] }],
    ['packages: interrupted while packages were replaced (install_progress)', 'm2', { swap: 'install_progress' }],
  ])('%s stops an upgrade', async (message, node, change) => {
    expect(await ask(fake => Object.assign(fake.node(node), change))).toMatchObject({
      passed: false,
      observed: `${node} has a problem with its ${message}`,
    })
  })

  test.each(['m2', 'a3'])('%s stops an upgrade if no step would run there', async node => {
    const verdict = await ask(fake => {
      fake.node(node).steps.problem = 'systemctl show ended with exit 1 and printed: nothing'
    })

    expect(verdict).toMatchObject({
      passed: false,
      observed: `${node} can't run steps: systemctl show ended with exit 1 and printed: nothing`,
    })
  })

  test('a scheduled reboot stops it on a master, not on an agent', async () => {
    const verdict = await ask(fake => {
      for (const node of ['m2', 'a1'])
        fake.node(node).hostSays = ['shutdown USEC=1798232400000000', 'shutdown MODE=reboot']
    })

    expect(verdict).toMatchObject({
      passed: false,
      observed: 'm2 has a reboot scheduled for 2026-12-25 21:00 UTC',
      suggestion: 'cancel it:  dcosctl node exec m2 --sudo -- shutdown -c',
    })
  })

  test('a warning does not, but it is said, and so is what could not be measured', async () => {
    const verdict = await ask(fake => {
      fake.node('m1').freeKib = 600_000
      fake.node('a2').hostSays = ['clock=']
    })

    expect(verdict.passed).toBe(true)
    expect(verdict.warning).toContain('m1 has a problem with its disks: 0.6 GB free on /')
    expect(verdict.warning).toContain("a2 has a problem with its clock: can't tell if it is in sync")
  })

  test('the limit is that of the health check', async () => {
    const fake = fakeContext({ file: { checks: { limits: { 'disk-space': 5 } } } })
    fake.node('a1').freeKib = 300_000

    expect(await verdictOf(fake, { type: 'hosts-ready', masters: ['m1'] })).toMatchObject({
      observed: 'on 4 of 4 nodes',
    })
  })

  test('of a large cluster some agents speak for all', async () => {
    const verdict = await verdictOf(fakeContext({ agents: 200 }), { type: 'hosts-ready', masters: ['m1', 'm2', 'm3'] })

    expect(verdict).toMatchObject({ passed: true, observed: 'on 53 of 53 nodes; 150 more agents not checked' })
  })
})

describe('script-reachable', () => {
  const script = { url: 'http://bootstrap/x.sh', sha256: 'ab'.repeat(32), from: '2.1.1', to: '2.2.1' }
  const ask = (fake: FakeContext) => verdictOf(fake, { type: 'script-reachable', nodes: ['m1', 'a1'], script })

  test('the pinned script for every node is well', async () => {
    expect(await ask(fakeContext())).toMatchObject({ passed: true, observed: 'on 2 of 2 nodes' })
  })

  test('another script, and none, are told apart by node', async () => {
    const fake = fakeContext()
    fake.node('m1').scriptDigest = 'cd'.repeat(32)
    fake.node('a1').scriptDigest = undefined

    expect(await ask(fake)).toMatchObject({
      passed: false,
      observed:
        "m1 gets a different script (sha256 cdcdcdcdcdcd…); a1 can't be checked: can't fetch http://bootstrap/x.sh: curl: (22) error: 404",
      expected: 'the script with sha256 abababababab…',
    })
  })
})
