// A proxy's login never gets into the installed file, which everybody can read.
import { expect, test } from 'vitest'
import { buildSchedule } from '../../../src/schedule/make.ts'
import { fakeContext } from '../../utils/fake-world.ts'

function schedule(HTTPS_PROXY: string, file: object = {}) {
  const account = { name: 'ops', uid: 1000, gid: 1000, homeDir: '/home/ops' }
  const clusterFile = fakeContext({ file }).ctx.file
  const installation = { clusterFile, configPath: '/etc/c.yaml', root: '/opt/dcosctl', environment: { HTTPS_PROXY } }
  return buildSchedule({ cron: '0 4 * * *', system: 'cron' }, account, installation)
}

test('a login in the variable is refused, with the way that works', () => {
  expect(() => schedule('http://ops:sesame@proxy:3128')).toThrow(
    expect.objectContaining({ next: expect.arrayContaining([expect.stringContaining('proxy: { login: { file:')]) }),
  )
})

test.for(['http://ops:sesame@proxy:3128', 'ops:sesame@proxy:3128', 'http://ops:1/sesame@#@proxy:3128/'])(
  'with proxy.login, only the address is kept of %s',
  value => {
    const made = schedule(value, { proxy: { login: { file: '/etc/dcosctl/proxy-login' } } })

    expect(made.schedule.environment.HTTPS_PROXY).toBe('http://proxy:3128')
    expect(JSON.stringify(made.files)).not.toContain('sesame')
  },
)
