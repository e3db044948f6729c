// What the files of an agent say, read by the real script. Only systemctl is simulated.
import { execFileSync } from 'node:child_process'
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { agentSettingsScript, predictAgentSettingsAfterRestart } from '../../../../src/cluster/dcos/agent-settings.ts'
import { scratch } from '../../../utils/scratch.ts'

/** `shows`: what systemctl puts before the name of a file. */
function settingsIn(shows: string, ...texts: readonly string[]) {
  const folder = scratch()
  const files = texts.map((text, at) => {
    writeFileSync(join(folder, `${at}`), text)
    return join(folder, `${at}`)
  })
  const lines = [...files, '/not/there'].map(file => `echo '${shows}${file} (ignore_errors=yes)'`)
  writeFileSync(join(folder, 'systemctl'), `#!/bin/sh\n[ "$4" = dcos-mesos-slave ] || exit 0\n${lines.join('\n')}\n`)
  chmodSync(join(folder, 'systemctl'), 0o755)
  const env = { ...process.env, PATH: `${folder}:${process.env.PATH}` }
  const output = execFileSync('/bin/sh', { input: agentSettingsScript, encoding: 'utf8', env })
  return Object.fromEntries(predictAgentSettingsAfterRestart(output, false) ?? [])
}

test.each(['EnvironmentFile=', 'EnvironmentFiles='])('the last file that sets something wins (%s)', shows => {
  const settings = settingsIn(
    shows,
    'GLOG_v=1\nMESOS_ATTRIBUTES=public_ip:true\nMESOS_RECONFIGURATION_POLICY=additive\n',
    '# MESOS_ATTRIBUTES=old:1\n MESOS_ATTRIBUTES="rack:r1;zone:a"\n',
    `MESOS_RESOURCES='[{"name": "disk"}]'\n`,
  )

  expect(settings).toEqual({
    MESOS_ATTRIBUTES: 'rack:r1;zone:a',
    MESOS_RECONFIGURATION_POLICY: 'additive',
    MESOS_RESOURCES: '[{"name": "disk"}]',
  })
})

test('a node without such an agent says nothing', () => {
  expect(predictAgentSettingsAfterRestart('', false)).toBeUndefined()
})

test('an upgrade replaces /opt/mesosphere, and with it the attributes that somebody added there', () => {
  const said = (attributes: string, reinstalls: boolean) =>
    predictAgentSettingsAfterRestart(
      `file=/opt/mesosphere/etc/mesos-slave-common\nMESOS_ATTRIBUTES=${attributes}\n`,
      reinstalls,
    )?.get('MESOS_ATTRIBUTES')

  expect(said('rack:r1', false)).toBe('rack:r1')
  expect(said('rack:r1', true)).toBeUndefined()
  expect(said('public_ip:true', true)).toBe('public_ip:true')
})

test('settings of the unit itself count, unless a file has others', () => {
  const unit = 'environment=GLOG_v=1 "MESOS_ATTRIBUTES=rack:r 1" MESOS_RESOURCES=cpus:4\n'
  const settings = predictAgentSettingsAfterRestart(`${unit}file=/etc/more\nMESOS_RESOURCES=cpus:8\n`, false)
  expect(Object.fromEntries(settings ?? [])).toEqual({ MESOS_ATTRIBUTES: 'rack:r 1', MESOS_RESOURCES: 'cpus:8' })
})
