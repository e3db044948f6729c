// config.yaml has the same values for dcosctl as for Debian's PyYAML. `CONFIG_FILES` sets how many are generated.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { OperationError } from '../../../../../src/base/errors.ts'
import { listChangedSettings } from '../../../../../src/cluster/dcos/config-yaml.ts'
import { parseDcosSettings } from '../../../../../src/cluster/dcos/parse-config-yaml.ts'
import { notInstalled, unless } from '../../../../utils/needs.ts'
import { generateConfigFiles } from './generate.ts'

type Installed = { settings: [string, string][]; onNode: string } | null

const installWithPyYaml = (files: readonly string[]): readonly Installed[] =>
  JSON.parse(
    execFileSync('/usr/bin/python3', ['-I', join(import.meta.dirname, 'installer.py')], {
      input: JSON.stringify(files),
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    }),
  )

/** Gives numbers one type, and text that holds JSON its value. */
const normalize = (value: unknown): unknown => {
  try {
    if (typeof value === 'string') return /^(\s*[[{]|true$|false$)/.test(value) ? JSON.parse(value) : value
  } catch {
    return value
  }
  return JSON.parse(JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? Number(each) : each)))
}
const asMap = (settings: Iterable<readonly [string, unknown]>) =>
  new Map([...settings].map(([key, value]) => [key, normalize(value)]))

function expectAgreement(file: string, installed: Installed | undefined): void {
  const read = () => parseDcosSettings(Buffer.from(file))
  const name = JSON.stringify(file)
  if (!installed) {
    expect(read, name).toThrow(OperationError)
    return
  }
  expect(read, name).not.toThrow()
  expect(asMap(read()), name).toEqual(asMap(installed.settings))
  expect(listChangedSettings(parseDcosSettings(Buffer.from(installed.onNode)), read()), name).toEqual([])
}

describe('beside PyYAML', unless(notInstalled(['/usr/bin/python3', '/usr/lib/python3/dist-packages/yaml'])), () => {
  test('files that the YAML standard refuses or reads otherwise have the same values', () => {
    const files = [
      'cluster_docker_credentials: \'{\n  "auths": {}\n}\'\n',
      'cluster_docker_credentials: "{\n\\"auths\\": {}\n}"\n',
      "license_key_contents: 'AAAA\nBBBB'\n",
      'master_list: [\n10.0.0.11,\n10.0.0.12\n]\n',
      "ssh_user: 'core'# comment\n",
      'dcos_overlay_network:\n  vtep_mac_oui: 02:00:00:00:00:00\n',
      's3_prefix: 0089\n',
      's3_prefix: 1e3\n',
      'cluster_name: y\nregion: n\n',
      'a: 2020-1-1\nb: .\nc: 12:30\nd: 010\ne: 12345678901234567890\n',
      'a: &a {x: 1, y: 1}\nb: &b {x: 2, z: 2}\nc:\n  y: 3\n  <<: [*a, *b]\n',
      'a: 1\na: 2\n',
      'script:\n|\n text\n',
    ]

    for (const [at, installed] of installWithPyYaml(files).entries()) {
      expect(installed, files[at]).not.toBeNull()
      expectAgreement(files[at] ?? '', installed)
    }
  })

  test('generated files have the same values, or both refuse them', async () => {
    const files = await generateConfigFiles(Number(process.env.CONFIG_FILES ?? 400))
    const results = installWithPyYaml(files)

    for (const [at, file] of files.entries()) expectAgreement(file, results[at])
    expect(results.filter(Boolean).length).toBeGreaterThanOrEqual(files.length / 2)
    expect(results).toContain(null)
  })
})
