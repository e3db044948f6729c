// What counts as a change of config.yaml.
import { expect, test } from 'vitest'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { listChangedSettings, parseDcosSettings } from '../../../../src/cluster/dcos/config-yaml.ts'
import fc from '../../../utils/fast-check.ts'

const onNode = `"aws_secret_access_key": |-
  **HIDDEN**
"master_list": |-
  ["10.0.0.2", "10.0.0.1"]
"process_timeout": |-
  600
"use_proxy": |-
  true
`
const changed = (text: string) => listChangedSettings(parseDcosSettings(onNode, 'old'), parseDcosSettings(text, 'new'))

test('another spelling, another order of masters, a default and a hidden secret are no changes', () => {
  const text = `master_list: [10.0.0.1, 10.0.0.2]
process_timeout: 600
use_proxy: yes
mesos_agent_work_dir: /var/lib/mesos/slave
aws_secret_access_key: sesame`
  expect(changed(text)).toEqual([])
})

test('added, removed and changed settings are named', () => {
  expect(changed('master_list: [10.0.0.1]\nuse_proxy: true\ndns_search: a')).toEqual([
    'dns_search',
    'master_list',
    'process_timeout',
  ])
})

test('a mistake is named by its line, which may hold a secret', () => {
  expect(() => changed('a: 1\npassword: sesame: x')).toThrow(/^new has a mistake in line 2\.$/)
})

test('any text is either refused or equal to itself', () => {
  const pieces = fc.constantFrom('master_list: ', 'a: ', '\n', '- ', '[', ']', '&x ', '*x', '<<: ', '{}', '"', '1', ' ')
  fc.assert(
    fc.property(fc.array(pieces), words => {
      const read = () => parseDcosSettings(words.join(''), 'it')
      try {
        expect(listChangedSettings(read(), read())).toEqual([])
      } catch (error) {
        expect(error).toBeInstanceOf(DcosctlError)
      }
    }),
    { examples: [[['master_list: ', '&x ', '[', '*x', ']']]] },
  )
})
