// The proof that a server runs as before an edit, on a real process that listens and keeps a log open.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { runsAsBeforeScript } from '../../../../src/cluster/ensemble/running-server.ts'
import { scratch } from '../../../utils/scratch.ts'

const server = `require('fs').openSync(process.argv[1], 'w')
const server = require('net').createServer().listen(0, '127.0.0.1', () => console.log(server.address().port))`

async function startServer() {
  const root = scratch()
  const [config, used, other] = [join(root, 'zoo.cfg'), join(root, 'used'), join(root, 'other')]
  for (const folder of [used, other]) mkdirSync(join(folder, 'version-2'), { recursive: true })
  writeFileSync(config, '')
  // The kernel tells a start in hundredths of a second.
  await pause(100)
  const child = spawn(process.execPath, ['-e', server, join(used, 'version-2/log.1')])
  onTestFinished(() => void child.kill())
  const port = String(await once(child.stdout, 'data')).trim()
  await pause(100)
  const write = (folder: string) => writeFileSync(join(folder, 'version-2/currentEpoch'), '1')
  write(used)
  const script = withVariables(runsAsBeforeScript, { pid: `${child.pid}`, config, dynamicConfig: config })
  const isProven = ({ at = port, logs = used, data = used } = {}): boolean =>
    spawnSync('/bin/sh', ['-c', withVariables(script, { clientPort: at, dataLogDir: logs }), 'sh', data], {
      encoding: 'utf8',
    }).stdout === 'yes\n'
  return { other, write, isProven, edit: () => writeFileSync(config, 'edited') }
}

test('settings that are older than the process are those that it uses', async () => {
  const { isProven, edit } = await startServer()
  expect(isProven()).toBe(false)

  edit()
  expect(isProven()).toBe(true)
})

test('the port must be its own', async () => {
  const { isProven, edit } = await startServer()
  const foreign = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void foreign.close())
  await once(foreign, 'listening')
  edit()

  expect(isProven({ at: `${z.object({ port: z.number() }).parse(foreign.address()).port}` })).toBe(false)
})

test('a folder is not its own if nothing was written there since its start, or if its log is elsewhere', async () => {
  const { other, write, isProven, edit } = await startServer()
  edit()
  write(other)
  expect(isProven({ logs: other, data: other })).toBe(false)

  utimesSync(join(other, 'version-2/currentEpoch'), 1, 1)
  expect(isProven({ data: other })).toBe(false)
})
