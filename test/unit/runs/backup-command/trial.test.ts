// The trial of a schedule finds what the night can't write.
// @module-tag slow

import { mkdirSync } from 'node:fs'
import { access } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { findLocalProblems } from '../../../../src/runs/backup-command/trial.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready } from '../../../utils/signing.ts'

// No mode of a file holds root back.
vi.mock('node:fs/promises', async original => ({ ...(await original<object>()), access: vi.fn() }))

test("a signing key that is missing and can't be made fails it", async () => {
  const { file } = fakeContext().ctx
  const XDG_STATE_HOME = scratch()
  const readOnly = join(XDG_STATE_HOME, 'dcosctl')
  mkdirSync(readOnly)
  vi.mocked(access).mockImplementation(async path => {
    if (path === readOnly) throw Object.assign(new Error('permission denied'), { code: 'EACCES' })
  })
  const findProblems = () => findLocalProblems(file, [], { XDG_STATE_HOME })

  expect(await findProblems()).toMatchObject([{ message: `this account may not write to ${readOnly}` }])
  hasKeyAlready(XDG_STATE_HOME)
  expect(await findProblems()).toEqual([])
})
