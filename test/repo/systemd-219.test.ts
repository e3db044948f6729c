// Every option and property of systemd that the source names exists on CentOS 7.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const facts = readFileSync(join(root, 'test/lab/profiles/systemd-219.env'), 'utf8')
const known = (list: string) => new RegExp(`^${list}='([^']+)'`, 'm').exec(facts)?.[1]?.split(/\s+/) ?? []

const calls = globSync(['src/**/*.{ts,sh}', 'runbooks/*.ts'], { cwd: root }).flatMap(file =>
  [...readFileSync(join(root, file), 'utf8').matchAll(/\b(systemctl|systemd-run|journalctl) ([^|;&\n`]*)/g)].map(
    ([, program = '', words = '']) => ({ file, program, words }),
  ),
)

test('options', () => {
  const used = calls.flatMap(({ file, program, words }) =>
    [...words.matchAll(/(?<=^|[ +])--([a-z][a-z-]*)/g)].map(([, option = '']) => ({ file, program, option })),
  )

  expect(used.length).toBeGreaterThan(30)
  expect(used.filter(({ program, option }) => !known(`options_${program.replace('-', '_')}`).includes(option))).toEqual(
    [],
  )
})

test('properties, but where the exit of systemctl is ignored', () => {
  const unknown = calls.flatMap(({ file, program, words }) =>
    [...words.matchAll(/-p ([A-Z][\w,]*)/g)]
      .flatMap(([, list = '']) => (program === 'systemctl' ? list.split(',') : []))
      .filter(name => !known('properties').includes(name))
      .map(name => `${file} ${name}`),
  )

  expect(unknown.toSorted()).toEqual([
    'src/clients/ssh/scripts/steps.sh InvocationID',
    'src/cluster/dcos/scripts/host-facts.sh NRestarts',
    'src/cluster/host/scripts/diagnostics.sh NRestarts',
    'src/cluster/next-start/units.sh UnsetEnvironment',
  ])
})
