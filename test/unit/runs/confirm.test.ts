// What a person is asked on a terminal before something is changed, and what becomes of other answers.
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { notInstalled, unless } from '../../utils/needs.ts'

const program = `
import { confirmByTypingName } from '${import.meta.dirname}/../../../src/runs/confirm.ts'
await confirmByTypingName('orchard', 'Upgrade orchard', undefined).then(
  () => console.log('confirmed'),
  error => console.log(error.message),
)`

/** What the screen shows once the question was answered so. */
async function answered(line: string): Promise<string> {
  const command = `${process.execPath} --input-type=module -e "$PROGRAM"`
  const child = spawn('script', ['-qec', command, '/dev/null'], { env: { ...process.env, PROGRAM: program } })
  child.stdin.write(`${line}\n`)
  return text(child.stdout).finally(() => child.stdin.end())
}

const why = notInstalled(['script'])

test('the question says what to type', unless(why), async () => {
  const screen = await answered('orchard')

  expect(screen).toContain('Type `orchard` to continue: ')
  expect(screen).toContain('confirmed')
})

test('another answer is refused, and named', unless(why), async () => {
  expect(await answered('yes')).toContain('You typed `yes`, not `orchard`.')
})
