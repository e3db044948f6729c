// Where an account keeps its journals and its signing key: never in the folder it happens to stand in.
import { expect, onTestFinished, test, vi } from 'vitest'
import { getStateFolder } from '../../../src/engine/runs.ts'

test.each(['', 'relative'])('with HOME=%j and no state home it is still an absolute path', home => {
  vi.stubEnv('HOME', home)
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(getStateFolder({ XDG_STATE_HOME: home })).toMatch(/^\/.*\/\.local\/state\/dcosctl$/)
})
