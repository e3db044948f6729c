// @module-tag extended
// A directory, and a bucket with a key of its own: each test goes on where the one before it left them.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { takeAway, unmount } from '../../unit/backup/copy/nights.ts'
import { unless } from '../../utils/needs.ts'
import { appsNow, deleteApp } from '../helpers/lab-apps.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('a second store', unless(labUnavailable()), () => {
  let root = ''
  let lab: Lab
  let operator: Operator

  const main = () => join(root, 'main')
  const setSecret = (secret = lab.description.s3?.secretKey) =>
    writeFileSync(
      join(root, 'aws'),
      `[offsite]\naws_access_key_id=${lab.description.s3?.accessKey}\naws_secret_access_key=${secret}\n`,
    )
  const type = (line: string) => operator.dcosctl(line.split(' '))
  const succeeds = async (line: string) => {
    const { exit, stdout, stderr } = await type(line)
    expect(exit, stderr).toBe(0)
    return stdout
  }

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-second-'))
    mkdirSync(main())
    lab = await labUp({ dir: join(root, 'lab'), masters: 1, agents: 1 })
    const { store } = clusterFileOf(lab, root)
    if (!store || !('s3' in store)) throw new Error('this lab has no bucket')
    const copies = { offsite: { s3: { ...store.s3, profile: 'offsite' } } }
    const file = { store: { directory: main() }, copies, retention: { keep: { last: 1 } } }
    const env = {
      AWS_SHARED_CREDENTIALS_FILE: join(root, 'aws'),
      AWS_SECRET_ACCESS_KEY: 'of another store',
      AWS_EC2_METADATA_DISABLED: 'true',
    }
    operator = operatorOf(lab, { file, env })
    setSecret()
    await untilWell(operator)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  test('a backup goes to both without a word', async () => {
    expect(await type('backup')).toEqual({ exit: 0, stdout: '', stderr: '' })
    expect(await succeeds('backup verify --open')).toContain('Store offsite')
  })

  test('a revoked key costs only the copy, and the gap is filled afterwards', async () => {
    setSecret('revoked')
    expect(await type('backup')).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('was not copied to offsite'),
    })
    setSecret()

    expect(await succeeds('backup list')).toContain('Store offsite lacks')
    expect(await succeeds('backup copy')).toMatch(/^Copied \S+ to offsite.\n$/)
  })

  test('a backup without the IAM database says so, and both stores keep the last one with it', async () => {
    await lab.fault('iam-dump-fails', 'm1')
    expect(await type('backup --quiet')).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('lacks iam/iam.sql'),
    })

    await succeeds('backup prune')

    expect(await succeeds('backup list')).toContain('lacks iam/iam.sql')
    const plan = await succeeds('backup prune --plan')
    expect(plan.match(/0 of 2 will be deleted|newest that restores the IAM database/g)).toHaveLength(4)
  })

  test('with the main store down, the backup goes to the other, and the next one fills the gap', async () => {
    await lab.fault('iam-dump-fails', 'm1', 'off')
    const putBack = takeAway(main())
    const { exit, stdout } = await type('backup --json')
    const { run, store } = JSON.parse(stdout)
    expect({ exit, store }).toEqual({ exit: 3, store: 'offsite' })
    expect(await type('backup prune')).toMatchObject({ exit: 4 })
    putBack()
    expect(await succeeds('status')).toContain('Store main lacks a good copy')
    expect((await type('inspect zookeeper latest')).stderr).toContain(`Using ${run} from store offsite`)

    expect(await succeeds('backup copy')).toBe(`Copied ${run} to main.\n`)
  })

  test('a share that is not mounted is reported, also after a backup', async () => {
    const mount = unmount(main())
    const expectAlarm = async () => {
      for (const line of ['status', 'check']) expect(await succeeds(line), line).toMatch(/Is\s+it\s+mounted\?/)
    }

    await expectAlarm()
    expect(await type('backup')).toMatchObject({ exit: 3, stderr: expect.stringMatching(/Is\s+it\s+mounted\?/) })
    await expectAlarm()

    mount()
    expect(await type('backup')).toEqual({ exit: 0, stdout: '', stderr: '' })
    expect(await succeeds('check')).not.toContain('this host wrote')
  })

  test('with the main store gone, a saved plan restores an app from the other', async () => {
    await deleteApp(lab, '/shop/queue')
    rmSync(main(), { recursive: true })

    expect((await type('restore latest --only marathon --plan')).stderr).toContain('--store offsite')
    expect(await type('backup verify')).toMatchObject({
      exit: 10,
      stderr: expect.stringContaining('offsite: Succeeded'),
    })
    await succeeds(`restore latest --only marathon --plan --out ${root}/plan.json`)
    await succeeds(`restore ${root}/plan.json --confirm lab`)

    expect((await appsNow(lab)).has('/shop/queue')).toBe(true)
  })
})
