// Unpacking and switching programs in real folders, also when that is cut off at any move.
// @module-tag heavy

import { execFileSync, spawnSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { verifyMemberIdentity } from '../../../../src/cluster/ensemble/identity.ts'
import { zookeeperProcessesScript } from '../../../../src/cluster/ensemble/processes.ts'
import { planProgramSwitch } from '../../../../src/operations/members/plan-upgrade.ts'
import {
  buildCheckProgramsScript,
  buildSwitchScript,
  buildUnpackScript,
} from '../../../../src/operations/members/program-scripts.ts'
import type { ProgramSwitch } from '../../../../src/plan/actions/member.ts'
import { unless } from '../../../utils/needs.ts'
import { extendedUnless } from '../../../utils/sampling.ts'
import { fakeEnsemble, usualProcess } from '../../cluster/ensemble/fake-ensemble.ts'
import { archiveOf, programsOf, topOf } from './archives.ts'
import { openFolder, shellWith, whyNoRoot, writeFiles } from './shell.ts'

const kept = {
  'conf/zoo.cfg': 'mine',
  'data/version-2/log.1': 'data',
  '.profile': 'mine',
  'lib/zookeeper-auth-1.0.jar': 'mine',
  'bin/my-cleanup': 'mine',
}

/** Fails the nth call among all programs that have it, and all later ones, as a power cut would. */
const cutOff = (name: string) =>
  `[ -z "\${CALLS-}" ] || { echo >>"$CALLS"; [ $(wc -l <"$CALLS") -lt $CUT ] || exit 1; }; exec /bin/${name} "$@"`

async function installation(layout: 'link' | 'folder', programs: Record<string, string> = {}) {
  const opt = openFolder()
  const home = join(opt, 'zookeeper')
  const real = layout === 'link' ? join(opt, topOf('3.8.6')) : home
  writeFiles(real, { ...Object.fromEntries(programsOf('3.8.6').map(name => [name, '3.8.6'])), ...kept })
  if (layout === 'link') symlinkSync(topOf('3.8.6'), home)
  const found = { home, realHome: real, isSymlink: layout === 'link', madeBy: 'script', ownJars: [] } as const
  const forth = planProgramSwitch({ node: 'zk1', version: '3.8.6', installation: found }, '3.9.5')
  const back = { ...forth, from: forth.to, to: forth.from }
  const archive = await archiveOf('3.9.5')
  const sh = shellWith({ mv: cutOff('mv'), ln: cutOff('ln'), rmdir: cutOff('rmdir'), ...programs })
  const keptPaths = [`${home}/conf/zoo.cfg`, `${home}/data`]
  return {
    opt,
    home,
    real,
    forth,
    /** From whichever version the link names now. Returns the rollback. */
    async upgrade(from: string, to: string) {
      const now = { ...found, realHome: realpathSync(home) }
      const programs = planProgramSwitch({ node: 'zk1', version: from, installation: now }, to)
      const { source, sha512 } = await archiveOf(to)
      const switchBy = (each: ProgramSwitch) => expect(sh(buildSwitchScript(each))).toEqual(ok)
      expect(sh(buildUnpackScript(programs, [], { archivePath: source, sha512 }))).toMatchObject({
        exit: 0,
      })
      switchBy(programs)
      return () => switchBy({ ...programs, from: programs.to, to: programs.from })
    },
    check: (paths = keptPaths) => sh(buildCheckProgramsScript(forth, paths)),
    unpack: (sha512 = archive.sha512) =>
      sh(buildUnpackScript(forth, keptPaths, { archivePath: archive.source, sha512 })),
    rehearse: () =>
      sh(
        buildUnpackScript(forth, keptPaths, { archivePath: archive.source, sha512: archive.sha512, isRehearsal: true }),
      ),
    switchTo(version: string, variables = {}) {
      const programs = version === '3.9.5' ? forth : back
      return sh(buildSwitchScript(programs), variables)
    },
  }
}

function expectWhole(home: string, version: string) {
  for (const name of programsOf(version)) expect(readFileSync(join(home, name), 'utf8')).toBe(version)
  for (const [name, text] of Object.entries(kept)) expect(readFileSync(join(home, name), 'utf8')).toBe(text)
  expect(readdirSync(join(home, 'lib')).toSorted()).toEqual([
    // 3.8.6 was there first, and no upgrade has unpacked it.
    ...(version === '3.8.6' ? [] : ['.dcosctl-jars']),
    `slf4j-api-${version}.jar`,
    `zookeeper-${version}.jar`,
    'zookeeper-auth-1.0.jar',
  ])
  expect(lstatSync(join(home, 'data')).isDirectory()).toBe(true)
}

const listAll = (folder: string) =>
  execFileSync('find', [folder, '-printf', '%p %y %l\\n'], { encoding: 'utf8' }).split('\n').toSorted()
const ok = { exit: 0, said: '' }

describe.each(['link', 'folder'] as const)('a %s', layout => {
  test('keeps settings, data, own jars and scripts, there and back and there again', async () => {
    const { home, unpack, switchTo } = await installation(layout)
    const inode = statSync(join(home, 'data/version-2/log.1')).ino

    for (const round of [1, 2]) {
      expect(unpack(), `round ${round}`).toMatchObject({ exit: 0 })
      expectWhole(home, '3.8.6')
      for (const version of ['3.9.5', '3.9.5', '3.8.6']) {
        expect(switchTo(version)).toEqual(ok)
        expectWhole(home, version)
      }
    }
    expect(statSync(join(home, 'data/version-2/log.1')).ino).toBe(inode)
  })

  for (const version of ['3.9.5', '3.8.6'])
    test(
      `that is cut off at any move never starts wrong, and can go on to ${version}`,
      extendedUnless((layout === 'folder') === (version === '3.9.5')),
      async () => {
        let cut = 1
        for (; ; cut++) {
          const { home, unpack, switchTo } = await installation(layout)
          unpack()
          if (switchTo('3.9.5', { CALLS: join(openFolder(), 'calls'), CUT: String(cut) }).exit === 0) break

          if (existsSync(join(home, 'lib'))) {
            expect(readFileSync(join(home, 'data/version-2/log.1'), 'utf8')).toBe('data')
            const versions = ['bin/zkServer.sh', 'docs/index.html', 'README.md']
              .filter(name => existsSync(join(home, name)))
              .map(name => readFileSync(join(home, name), 'utf8'))
            for (const each of versions) expect(existsSync(join(home, `lib/zookeeper-${each}.jar`))).toBe(true)
          }
          expect(switchTo(version), `cut at ${cut}`).toEqual(ok)
          expectWhole(home, version)
        }
        expect(cut).toBeGreaterThan(8)
      },
    )

  test('is the same after a check, a rehearsal, and an archive that arrived damaged', async () => {
    const { opt, check, rehearse, unpack } = await installation(layout)
    const before = listAll(opt)

    expect(check()).toEqual(ok)
    expect(rehearse()).toEqual({ exit: 0, said: '3.9.5 can be unpacked' })
    expect(unpack('0'.repeat(128))).toEqual({ exit: 8, said: 'the archive has arrived damaged' })
    expect(listAll(opt)).toEqual(before)
  })

  test('takes a jar back that was added after the upgrade', async () => {
    const { home, unpack, switchTo } = await installation(layout)
    unpack()
    switchTo('3.9.5')
    writeFiles(home, { 'lib/exporter.jar': 'later' })

    expect(switchTo('3.8.6')).toEqual(ok)
    expect(readFileSync(join(home, 'lib/exporter.jar'), 'utf8')).toBe('later')
  })

  test('keeps own files of any kind in lib and bin, but not those of the old release', async () => {
    const { home, unpack, switchTo } = await installation(layout)
    const own = ['lib/jetty-ssl.xml', 'lib/ext/agent.jar', 'lib/libx.so', 'bin/zk-start.sh', 'bin/.env']
    const apaches = ['lib/slf4j-1.7.25.LICENSE.txt', 'lib/jdiff/zookeeper_3.1.1.xml', 'bin/zkSnapshotComparer.sh']
    writeFiles(home, Object.fromEntries([...own, ...apaches].map(name => [name, ''])))
    unpack()

    expect(switchTo('3.9.5')).toEqual(ok)
    expect([...own, ...apaches].filter(name => existsSync(join(home, name)))).toEqual(own)
  })

  test('is refused with an own file that its owner could not copy', unless(whyNoRoot), async () => {
    const { home, real, check } = await installation(layout)
    execFileSync('chown', ['-R', '4321:4321', real])
    writeFileSync(join(home, 'lib/jmx.yaml'), '', { mode: 0o600 })

    expect(check().said).toMatch(/can't read .*lib\/jmx.yaml/)
  })

  test('is not switched by root to a folder that others can write to', async () => {
    const { forth, unpack, switchTo } = await installation(layout)
    unpack()
    chmodSync(forth.to.folder, 0o777)

    expect(switchTo('3.9.5').said).toContain(`others can write to ${forth.to.folder}`)
  })

  test('is not switched to programs that have vanished', async () => {
    const { home, forth, unpack, switchTo } = await installation(layout)
    unpack()
    rmSync(join(forth.to.folder, 'lib'), { recursive: true })

    expect(switchTo('3.9.5').said).toBe(`the programs of 3.9.5 are not in ${forth.to.folder}`)
    expectWhole(home, '3.8.6')
  })

  test('of another user is unpacked and switched by that user', unless(whyNoRoot), async () => {
    const { home, real, unpack, switchTo } = await installation(layout)
    execFileSync('chown', ['-R', '4321:4321', real])

    expect(unpack()).toMatchObject({ exit: 0 })
    expect(switchTo('3.9.5')).toEqual(ok)

    expectWhole(home, '3.9.5')
    expect(execFileSync('find', [realpathSync(home), '!', '-uid', '4321'], { encoding: 'utf8' })).toBe('')
  })
})

test('behind a link, the old path still leads to the data, and deleting the old folder loses nothing', async () => {
  const { home, real, unpack, switchTo } = await installation('link')
  unpack()
  switchTo('3.9.5')

  expect(realpathSync(join(real, 'data'))).toBe(realpathSync(join(home, 'data')))
  rmSync(real, { recursive: true })
  expectWhole(home, '3.9.5')
})

describe('behind a link, after several upgrades', () => {
  test('the first folder still leads to the data when the second is deleted', async () => {
    const { opt, home, real, upgrade } = await installation('link')
    await upgrade('3.8.6', '3.9.4')
    await upgrade('3.9.4', '3.9.5')

    rmSync(join(opt, topOf('3.9.4')), { recursive: true })

    for (const name of ['data', 'conf', '.profile'])
      expect(realpathSync(join(real, name))).toBe(realpathSync(join(home, name)))
  })

  test.each(['directly', 'by way of the first folder'])(
    'a version that was rolled back can be installed again if its links lead to the data %s',
    async how => {
      const { home, real, forth, upgrade } = await installation('link')
      const rollBack = await upgrade('3.8.6', '3.9.5')
      rollBack()
      await upgrade('3.8.6', '3.8.7')
      if (how === 'directly') rmSync(real, { recursive: true })
      else execFileSync('ln', ['-sfT', join(real, 'data'), join(forth.to.folder, 'data')])

      await upgrade('3.8.7', '3.9.5')

      expectWhole(home, '3.9.5')
    },
  )
})

describe('behind a link, the login', () => {
  const settings = (dataDir: string) => `dataDir=${dataDir}\nclientPort=2181\nstandaloneEnabled=false\nserver.1=zk1:1:2`

  /** Only the list of processes is made up. Returns the error, if there is one. */
  async function logIn(config: string, dataDir: string, cwd?: string) {
    const { ctx, member } = fakeEnsemble(1)
    member(1).process = cwd ? { ...usualProcess, words: ['java', config], cwd } : undefined
    const fake = await ctx.hosts.host('zk1')
    const run: typeof fake.run = async (script, options) => {
      if (script === zookeeperProcessesScript) return fake.run(script, options)
      const words = ['-c', withVariables(script, options.variables), 'sh', ...(options.args ?? [])]
      const { status, stdout, stderr } = spawnSync('/bin/sh', words, { encoding: 'utf8' })
      return { exit: status ?? 1, stdout, stderr }
    }
    const expected = { ...getEnsembleMember(ctx, 'zk1'), config, dataDir, unit: undefined }
    return verifyMemberIdentity({ ...fake, run }, expected, [expected], 'root').then(
      () => undefined,
      (error: unknown) => (error instanceof DcosctlError ? error : Promise.reject(error)),
    )
  }

  test('knows a relative dataDir in the new folder, and tells it from a copy', async () => {
    const { opt, home, real, forth, unpack, switchTo } = await installation('link')
    writeFiles(home, { 'conf/zoo.cfg': settings('./data'), 'data/myid': '1' })
    writeFiles(opt, { 'copy/data/myid': '1' })
    unpack()
    switchTo('3.9.5')
    const logInWith = (cwd: string) => logIn(`${home}/conf/zoo.cfg`, `${real}/data`, cwd)

    expect(await logInWith(forth.to.folder)).toBeUndefined()
    expect((await logInWith(`${opt}/copy`))?.message).toContain(`its dataDir is ${opt}/copy/data`)
  })

  test.each([
    ['an upgrade', '3.9.5'],
    ['a rollback', '3.8.6'],
  ])('says how to mend %s that was cut off', async (_, version) => {
    let mended = 0
    for (let cut = 1; ; cut++) {
      const { home, real, unpack, switchTo } = await installation('link')
      const [config, dataDir] = [`${home}/conf/zoo.cfg`, `${real}/data`]
      writeFiles(home, { 'conf/zoo.cfg': settings(dataDir), 'data/myid': '1' })
      unpack()
      if (version === '3.8.6') switchTo('3.9.5')
      if (switchTo(version, { CALLS: join(openFolder(), 'calls'), CUT: String(cut) }).exit === 0) break
      // As zkServer.sh does when systemd tries to start it.
      if (existsSync(dirname(config))) writeFiles(dataDir, { 'zookeeper_server.pid': '' })

      const refusal = await logIn(config, dataDir)
      if (!refusal) continue
      expect(refusal.next.join(), `cut at ${cut}`).not.toContain('lost its disk')
      execFileSync('/bin/sh', ['-c', String(refusal.next[0]).split(':  ')[1] ?? 'false'])
      mended++

      expect(await logIn(config, dataDir)).toBeUndefined()
      expect(switchTo(version), `cut at ${cut}`).toEqual(ok)
      expect(readFileSync(join(home, 'data/version-2/log.1'), 'utf8')).toBe('data')
    }
    expect(mended).toBeGreaterThan(1)
  })
})

test('data in the new folder is never replaced, also not by unpacking again', async () => {
  const { home, forth, unpack, switchTo } = await installation('link')
  unpack()
  writeFiles(forth.to.folder, { 'data/precious': 'other' })

  for (const { said } of [switchTo('3.9.5'), unpack()]) expect(said).toMatch(/^both .*data and .*data exist/)
  expect(readFileSync(join(forth.to.folder, 'data/precious'), 'utf8')).toBe('other')
  expectWhole(home, '3.8.6')
})

describe('an installation is refused', () => {
  test('with data among its programs', async () => {
    const { home, check } = await installation('folder')

    expect(check([`${home}/bin/../lib/data`]).said).toContain('is among the programs')
  })

  test.each([
    ['link', topOf('3.8.6'), true],
    ['link', `${topOf('3.8.6')}/data`, true],
    ['link', `${topOf('3.8.6')}/data/txlog`, true],
    ['link', topOf('3.9.5'), true],
    ['link', `${topOf('3.8.6')}-data`, false],
    ['folder', 'zookeeper/lib/ext', true],
    ['folder', 'zookeeper', false],
    ['folder', 'zookeeper/data', false],
  ] as const)('as a %s with a mount at %s: %s', async (layout, mount, isRefused) => {
    const mounts = join(openFolder(), 'mounts')
    const awk = `for word; do shift; [ "$word" != /proc/self/mounts ] || word=${mounts}; set -- "$@" "$word"; done
exec /usr/bin/awk "$@"`
    const { opt, check } = await installation(layout, { awk })
    writeFileSync(mounts, `/dev/a / ext4 rw 0 0\n/dev/b ${opt}/${mount} ext4 rw 0 0\n`)

    expect(check().said.split(',')[0]).toBe(isRefused ? `${opt}/${mount} is a mount point` : '')
  })

  test('on a full disk', async () => {
    expect((await installation('link', { df: 'echo; echo disk 9 9 2048' })).check().said).toMatch(/needs \d+ MiB free/)
  })

  test('that a package has installed', async () => {
    expect((await installation('folder', { rpm: 'exit 0' })).check().said).toContain('a package has installed')
  })

  test('that shares its folder, like /usr/local', async () => {
    const { home, check } = await installation('folder')
    writeFiles(home, { 'share/man/x': '' })

    expect(check().said).toContain('holds other software too')
  })

  test('that holds another version', async () => {
    const { home, check } = await installation('folder')
    renameSync(join(home, 'lib/zookeeper-3.8.6.jar'), join(home, 'lib/zookeeper-3.8.4.jar'))

    expect(check().said).toContain('does not hold ZooKeeper 3.8.6')
  })

  test('if somebody else has made the new folder', async () => {
    const { forth, check } = await installation('link')
    writeFiles(forth.to.folder, { 'lib/theirs.jar': '' })

    expect(check().said).toContain('is in the way')
  })

  test('in which root would work where others can write', async () => {
    const { home, check, unpack } = await installation('folder')
    writeFileSync(join(home, 'lib/x'), '')
    chmodSync(join(home, 'lib'), 0o777)

    for (const { said } of [check(), unpack()]) expect(said).toContain(`others can write to ${home}/lib`)
  })
})
