// The arguments of a unit's command, from `systemctl show` and the unit's files.
import { expect, test } from 'vitest'
import { listUnitFileValues, resolveCommandLine } from '../../../../src/formats/systemd/command-line.ts'
import fc from '../../../utils/fast-check.ts'

const variables = new Map([['OPTIONS', '-a "b c"']])
function resolve(written: string, shown: string) {
  const [program = '', ...args] = shown.split(' ')
  const command = { setting: 'ExecStart', program, args, mayFail: false } as const
  return resolveCommandLine(command, `[Service]\nExecStart=${written}\n`, variables)
}
const braced = ['$', '{OPTIONS}'].join('')

test.each([
  ["/bin/sh -c 'run x > /log 2>&1'", '/bin/sh -c run x > /log 2>&1', ['/bin/sh', '-c', 'run x > /log 2>&1']],
  ['java \\\n  -cp "a b" \\\n# why\n  Main', '/usr/bin/java -cp a b Main', ['/usr/bin/java', '-cp', 'a b', 'Main']],
  ['/bin/sh -c "run /etc/%i.cfg"', '/bin/sh -c run /etc/one.cfg', ['/bin/sh', '-c', 'run /etc/one.cfg']],
  [`/x $OPTIONS $NONE a${braced} $$`, `/x $OPTIONS $NONE a${braced} $$`, ['/x', '-a', 'b c', 'a-a "b c"', '$']],
  [':/x $OPTIONS', '/x $OPTIONS', ['/x', '$OPTIONS']],
  ['/x "edited since"', '/x as loaded', ['/x', 'as', 'loaded']],
  ['/x ""', '/x ', ['/x', '']],
])('%j', (written, shown, argv) => {
  expect(resolve(written, shown)).toEqual({ argv, isPrivileged: false })
})

test('a prefix makes a command privileged', () => {
  expect(resolve('-+/bin/true', '/bin/true').isPrivileged).toBe(true)
})

test('an empty value resets a list', () => {
  expect(listUnitFileValues('A=1\nA=\n A = 2\nAB=3\n;A=4\n', 'A')).toEqual(['2'])
})

test('no text makes it throw or lose the program', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a/ "\'\\%$({[*+\n-') })
  await fc.assert(fc.property(text, text, (written, shown) => resolve(`/x ${written}`, `/x ${shown}`).argv[0] === '/x'))
})
