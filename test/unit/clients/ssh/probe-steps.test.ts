// The part of a step that only reads says beforehand whether a host can run steps.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { assertNodeCanRunSteps } from '../../../../src/clients/ssh/node-step.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from './local-shell.ts'

const absent = `printf '%s\\n' LoadState=not-found ActiveState=inactive SubState=dead`
const systemd219 = `case $* in *ActiveState*) ${absent} ;; esac; case $* in *InvocationID*) exit 1 ;; esac`

async function hostWith(systemctl = systemd219) {
  const folder = scratch()
  const base = join(folder, 'lib/dcosctl')
  mkdirSync(join(folder, 'lib'))
  const host = await localShell(join(folder, 'bin'), { systemctl, 'systemd-run': 'exit 9', curl: 'exit 9' })
  return { lib: join(folder, 'lib'), base, probe: () => assertNodeCanRunSteps(host, { base }) }
}

test('systemd 219 passes, and nothing is written', async () => {
  const { lib, probe } = await hostWith()

  await probe()

  expect(readdirSync(lib)).toEqual([])
})

test('a systemctl that fails silently is named, with its exit and output', async () => {
  const { probe } = await hostWith(`${absent}; exit 1`)

  await expect(probe()).rejects.toThrow(
    'systemctl show ended with exit 1 and printed: LoadState=not-found ActiveState=inactive SubState=dead',
  )
})

test('a folder that others can write to is named', async () => {
  const { lib, probe } = await hostWith()
  await chmod(lib, 0o777)

  await expect(probe()).rejects.toThrow(`users other than root can write to ${lib}`)
})

test.each([
  ['token', 'holds no number'],
  ['last', 'names no step'],
])('a damaged file %s is named', async (file, message) => {
  const { base, probe } = await hostWith()
  mkdirSync(base)
  writeFileSync(join(base, file), 'nonsense\n')

  await expect(probe()).rejects.toThrow(message)
})
