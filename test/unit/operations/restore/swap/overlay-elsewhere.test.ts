// mesos_master_work_dir moves the registry's log, and leaves the overlay's where its module's configuration has it.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { findMesosMasterDataLocation } from '../../../../../src/cluster/discovery/mesos/mesos-data.ts'
import { runSwapScript } from '../../../../../src/operations/restore/swap/masters.ts'
import { swapDataScript } from '../../../../../src/operations/restore/swap/scripts.ts'
import { stageDataOnMasters } from '../../../../../src/operations/restore/swap/stage-data.ts'
import { getSwapDataFolder } from '../../../../../src/operations/restore/swap/swap-targets.ts'
import { bytesToStream } from '../../../../../src/store/bytes.ts'
import { contextOf, owner, swapMasters } from './swap-masters.ts'

const [usual, moved] = ['/var/lib/dcos/mesos/master', '/var/lib/moved']
const [what, step] = ['replicated-log', contextOf(1)] as const

function movedMaster(overlayFolder = usual) {
  const swap = swapMasters()
  const at = (path: string) => swap.inMaster('m1', path)
  const write = (path: string, text: string) => {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), text)
  }
  swap.loseImage('m1')
  mkdirSync(at(moved))
  renameSync(at(`${usual}/replicated_log`), at(`${moved}/replicated_log`))
  execFileSync('chown', [owner, at(moved), at(dirname(usual))])
  write('/opt/mesosphere/etc/mesos-master', `MESOS_WORK_DIR=${at(moved)}\n`)
  write(
    '/opt/mesosphere/etc/overlay/config/master.json',
    `{\n  "replicated_log_dir":"${at(overlayFolder)}/",\n  "network": {}\n }\n`,
  )
  async function* listFiles() {
    for (const log of ['replicated_log', 'overlay_replicated_log'])
      yield { path: `${log}/says`, bytes: bytesToStream(Buffer.from('new')) }
  }
  return {
    at,
    read: (log: string) => readFileSync(at(`${log}/says`), 'utf8'),
    locate: () => findMesosMasterDataLocation(swap.ctx, 'm1'),
    async restore() {
      await stageDataOnMasters(
        swap.ctx,
        { what, masters: ['m1'], room: 1, image: 'x', epoch: undefined },
        listFiles(),
        step,
      )
      await runSwapScript(swap.ctx, 'm1', what, step, swapDataScript, { newEpoch: 'none' })
    },
  }
}

test("the overlay's folder is the one that its module names", async () => {
  expect(await movedMaster('/var/lib/other').locate()).toMatchObject({ root: moved, logDataFolder: '/var/lib/other' })
})

test('a restore replaces each log in its own folder, and keeps the old one there', async () => {
  const { restore, read } = movedMaster()

  await restore()

  expect([`${moved}/replicated_log`, `${usual}/overlay_replicated_log`].map(read)).toEqual(['new', 'new'])
  expect(read(`${getSwapDataFolder(what, step.run)}/old/overlay_replicated_log`)).toBe('old')
})

test('so it does on a master on which the overlay has never run', async () => {
  const { restore, read, at } = movedMaster()
  rmSync(at(usual), { recursive: true })

  await restore()

  expect(read(`${usual}/overlay_replicated_log`)).toBe('new')
})

test("so it does if the overlay's folder is a link to the work directory", async () => {
  const { restore, read, at } = movedMaster()
  rmSync(at(usual), { recursive: true })
  symlinkSync(at(moved), at(usual))

  await restore()

  expect([`${moved}/replicated_log`, `${usual}/overlay_replicated_log`].map(read)).toEqual(['new', 'new'])
})
