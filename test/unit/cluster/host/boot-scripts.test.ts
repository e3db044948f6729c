// @module-tag slow
// What the scripts make of the answers of different versions of systemd and Podman.
import { expect, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { parseKeyValues } from '../../../../src/cluster/dcos/key-values.ts'
import { fakeHost } from './fake-host.ts'

const script = (path: string) => readScript(import.meta, `../../../../src/cluster/${path}.sh`)

test.each([
  [219, 'Found ordering cycle on a.service/start\nFound dependency on zk.service/start'],
  [252, 'zk.service: Found ordering cycle on a.service/start\nzk.service: Found dependency on zk.service/start'],
  [258, 'zk.service: Found ordering cycle: a.service/start after zk.service/start - after a.service'],
])('an ordering cycle in the words of systemd %i', (_, text) => {
  const { prints, run } = fakeHost()
  prints('timeout', `${text}\nJob b.service/start deleted to break ordering cycle starting with zk.service/start\n`)

  const lines = parseKeyValues(run(withVariables(script('host/scripts/boot-jobs'), { bootEnd: '' })))

  expect(lines.getValues('cycle')).toEqual(['a.service', 'zk.service'])
})

const always = '--all --filter restart-policy=always'
const onBoot = '--all --filter should-start-on-boot=true'

test.each([
  ['always', always, always, true],
  ['unless-stopped', always, always, false],
  ['unless-stopped', `${always} --filter restart-policy=unless-stopped`, always, true],
  ['unless-stopped', onBoot, onBoot, false],
  ['unless-stopped', onBoot, '--service --all', true],
  ['on-failure', onBoot, '--service --all', false],
  ['', always, always, false],
])('Podman brings back the policy %j with `start %s` and `stop %s`: %s', (policy, start, stop, isBack) => {
  const { prints, run } = fakeHost()
  const exec = (words: string) => `{ path=/usr/bin/podman ; argv[]=/usr/bin/podman $LOGGING ${words} ; pid=0 }`
  prints('podman', policy)
  prints('systemctl', `ExecStart=${exec(`start ${start}`)}\nExecStop=${exec(`stop ${stop}`)}\n`, 'podman-restart')
  const variables = { runtime: 'podman', container: 'zk', containerUnit: '' }

  const said = run(withVariables(`${script('ensemble/container/scripts/report')}\nsayContainerNeeds`, variables))

  expect([said.includes('needs=podman-restart.service'), said.includes('unstarted=')]).toEqual([true, !isBack])
})
