// Two clusters with one name on one host: neither takes the other's schedule for its own.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { loadClusterFile } from '../../../src/cluster/config/load.ts'
import { getLocalScheduleStatus } from '../../../src/health/status/backup-status.ts'
import * as installing from '../../../src/schedule/install.ts'
import * as installed from '../../../src/schedule/installed.ts'
import { classifyManagedFile } from '../../../src/schedule/managed-file.ts'
import { removeSchedule } from '../../../src/schedule/remove.ts'
import { setUpSchedule } from '../../../src/schedule/set-up.ts'
import { getScheduleReport } from '../../../src/schedule/show.ts'
import * as systemd from '../../../src/schedule/systemctl.ts'
import { scratch } from '../../utils/scratch.ts'

afterEach(() => void vi.restoreAllMocks())

const [firstId, secondId] = ['0b767f2a-77c7-4076-9e05-c6ad8e28c8a0', 'aa11bb22-0000-4000-8000-00000000cafe']

describe.each(['cron', 'systemd'] as const)('with %s', system => {
  /** A host on which the first cluster is scheduled. Nothing reaches this machine's own systemd or schedules. */
  async function host(edit = (text: string) => text) {
    const folder = scratch()
    vi.spyOn(systemd, 'isSystemdRunning').mockReturnValue(false)
    const install = vi
      .spyOn(installing, 'installSchedule')
      .mockImplementation(async ({ files }) => ({ status: 'installed', files }))
    const found = vi.spyOn(installed, 'findInstalledSchedules').mockResolvedValue([])
    async function cluster(fileName: string, id: string) {
      const config = join(folder, fileName)
      const settings = { kind: 'zookeeper', connect: '127.0.0.1:1', store: { directory: folder }, encryption: 'none' }
      writeFileSync(config, JSON.stringify({ ...settings, cluster: { name: 'zookeeper', id } }), { mode: 0o600 })
      const { file } = await loadClusterFile([{ path: config, isFound: false }])
      return {
        file,
        schedule: (plan = false) => setUpSchedule({ config, system, cron: '0 4 * * *', plan }, folder, () => {}),
        remove() {
          vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0)
          return removeSchedule(file, { confirm: 'zookeeper', show() {} })
        },
      }
    }
    const { json } = await (await cluster('first.yaml', firstId)).schedule(true)
    const paths = json.files.map(({ path, text }) => {
      writeFileSync(join(folder, basename(path)), edit(text))
      return join(folder, basename(path))
    })
    const files = paths.map(path => ({ path, seen: classifyManagedFile(readFileSync(path, 'utf8')) }))
    found.mockResolvedValue([{ system, files }])
    return { cluster, install, paths }
  }
  const withoutFacts = (text: string) => text.replace(/^# \{.*\n/m, '')

  test.each([
    ['as it was written', undefined],
    ['edited', (text: string) => `${text}# a note\n`],
    ['without its facts', withoutFacts],
  ])("another cluster's schedule, %s, is not replaced, shown or removed", async (_, edit) => {
    const { cluster, install, paths } = await host(edit)
    const second = await cluster('second.yaml', secondId)
    const message = expect.stringContaining('another cluster with the same name')

    for (const plan of [false, true])
      await expect(second.schedule(plan)).rejects.toMatchObject({ code: 'REFUSED', message })
    expect(await getScheduleReport(second.file, new Date())).toMatchObject({ installed: [], problems: [message] })
    expect(await getLocalScheduleStatus(second.file)).toBeNull()
    await expect(second.remove()).rejects.toMatchObject({ code: 'REFUSED', message })

    expect(install).not.toHaveBeenCalled()
    expect(paths.filter(existsSync)).toEqual(paths)
  })

  test.each([
    ['its file has moved', 'moved.yaml', firstId, undefined],
    ['the id in its file has changed', 'first.yaml', secondId, undefined],
    ['the facts are lost', 'first.yaml', firstId, withoutFacts],
  ])('a cluster replaces and removes its own schedule after %s', async (_, fileName, id, edit) => {
    const { cluster, paths } = await host(edit)
    const same = await cluster(fileName, id)

    expect((await same.schedule()).json.status).toBe('installed')
    expect(await same.remove()).toEqual(paths)
  })
})
