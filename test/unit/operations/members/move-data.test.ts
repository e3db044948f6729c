// The script that moves a server's files, on real folders.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { buildDataFilesScript } from '../../../../src/operations/members/server-scripts.ts'
import { scratch } from '../../../utils/scratch.ts'

// Each side is the dataDir, and then the dataLogDir.
describe.for(['a a>b b', 'a a>a b', 'a b>a a', 'a b>b a', 'a b>c b', 'a a>a/x a/y'])('%s', layout => {
  const [before = [], after = []] = layout.split('>').map(side => side.split(' '))
  const filesIn = ([data, log]: readonly string[], content: string) =>
    Object.fromEntries(
      [`${data}/myid`, `${data}/version-2/snapshot.1`, `${data}/version-2/currentEpoch`, `${log}/version-2/log.1`].map(
        path => [path, content],
      ),
    )

  function disk() {
    const root = scratch()
    const toFolders = ([data = '', log = '']: readonly string[]) => ({
      dataDir: join(root, data),
      dataLogDir: join(root, log),
    })
    function write(side: readonly string[], content: string) {
      for (const path of Object.keys(filesIn(side, ''))) {
        mkdirSync(dirname(join(root, path)), { recursive: true })
        writeFileSync(join(root, path), content)
      }
    }
    function run(phases: string, isSwitched = false) {
      const script = buildDataFilesScript({ from: toFolders(before), to: toFolders(after) }, isSwitched)
      for (const phase of phases.split(' ')) execFileSync('sh', ['-c', script, 'sh', phase], { stdio: 'pipe' })
      const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(path =>
        /myid$|version-2\//.test(path),
      )
      return Object.fromEntries(paths.map(path => [path, readFileSync(join(root, path), 'utf8')]))
    }
    write(before, 'first')
    return { write, run }
  }

  test('a copy that was cut off does not hide what the server has written since', () => {
    const { write, run } = disk()
    run('copy')
    write(before, 'later')
    expect(run('copy finish')).toEqual(filesIn(after, 'later'))
  })

  test('once zoo.cfg names the new folders, the old files never replace theirs', () => {
    const { write, run } = disk()
    run('copy')
    write(after, 'later')
    expect(run('copy finish copy finish', true)).toEqual(filesIn(after, 'later'))
  })

  test('if both sides have data that is no copy, nothing moves', () => {
    const { write, run } = disk()
    write(after, 'other')
    expect(() => run('copy', true)).toThrow('the writes of one would be lost')
  })

  if (before.some(folder => !after.includes(folder)))
    test('no server can use the folder that was left', () => {
      const { write, run } = disk()
      run('copy finish')
      expect(() => write(before, 'empty')).toThrow('EEXIST')
    })

  test('if zoo.cfg cannot be edited, the server finds its folders as they were', () => {
    expect(disk().run('copy undo')).toEqual(filesIn(before, 'first'))
  })
})
