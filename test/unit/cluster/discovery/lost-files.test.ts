// @module-tag heavy
// @module-tag rounds
// Whatever files a serving member loses, a backup has the client's record, and no restart that may go on loses a write.
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { filesCompleteCheck } from '../../../../src/cluster/gates/zookeeper/files-complete.ts'
import { newestRelease } from '../../../lab/zookeeper-releases.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import fc from '../../../utils/fast-check.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { chooseOne, chooseRounds, extendedUnless } from '../../../utils/sampling.ts'
import { dialLoopback, type EnsembleMember, ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { getClassPath } from '../../clients/zookeeper/releases.ts'
import { serve } from '../../operations/members/loopback-trial.ts'
import { backUp, stepContext } from './back-up-members.ts'
import { type Application, copyWithDamage, listDataFiles, readServedTree, startMembers } from './loopback-members.ts'

const seed = 20_270_105
const servers = [
  { release: 'debian', hasDigests: false },
  { release: 'debian', hasDigests: true },
  ...chooseOne([
    { release: '3.4.14', hasDigests: false },
    { release: '3.5.10', hasDigests: false },
    { release: '3.9.5', hasDigests: true },
  ] as const),
  { release: newestRelease, hasDigests: true },
] as const

/** Creates, changes, protects or deletes one of 40 znodes, and notes it in `record`. */
async function writeOnce(application: Application, record: Map<string, string>, draw: number): Promise<void> {
  const path = `/app/${draw % 40}`
  const [value, kind] = [record.get(path), Math.floor(draw / 40) % 4]
  if (value === undefined) await application.create(path, `${draw}`).then(() => record.set(path, `${draw}`))
  else if (kind === 0 || value.endsWith(')')) await application.delete(path).then(() => record.delete(path))
  else if (kind === 1) await application.makeReadOnly(path).then(() => record.set(path, `${value} (read-only)`))
  else await application.set(path, `${draw}`).then(() => record.set(path, `${draw}`))
}

/** Each file stays, is deleted, or is cut: anywhere, or within its first records. */
const damageOf = (member: EnsembleMember) =>
  fc
    .tuple(
      ...listDataFiles(member).map(name => {
        const cut = (max: number) => fc.nat(Math.min(max, statSync(join(member.dataDir, 'version-2', name)).size))
        const damage = fc.oneof(fc.constant(undefined), fc.constant(undefined), cut(1e9), cut(2000))
        return fc.option(
          damage.map(bytes => [name, bytes] as const),
          { freq: 2 },
        )
      }),
    )
    .map(damages => Object.fromEntries(damages.filter(damage => damage !== null)))

for (const { release, hasDigests } of servers) {
  const reason = ensembleUnavailable ?? (release === 'debian' ? undefined : notInstalled(['/usr/share/java/ivy.jar']))
  describe(`ZooKeeper ${release} ${hasDigests ? 'with' : 'without'} digests`, unless(reason), () => {
    test('loses nothing with any of its files', {
      ...extendedUnless(release === 'debian' || release === newestRelease),
    }, async () => {
      const classPath = await getClassPath(release)
      const jvmFlags = [`-Dzookeeper.digest.enabled=${hasDigests}`, '-Dzookeeper.snapshot.trust.empty=true']
      const { members, open, write, restart, findLeader } = await startMembers({
        classPath,
        jvmFlags,
        is34: release === '3.4.14',
        settings: ['snapCount=120'],
      })
      const record = new Map([['/app', '']])
      await write(({ create }) => create('/app'))
      const draws = await fc.sample(fc.noBias(fc.nat(1e6)), { seed, numRuns: 140 })
      for (const [epoch, count] of [70, 25, 3, 30, 12].entries()) {
        if (epoch > 0) await restart(epoch % 2 ? members : [await findLeader()])
        await write(async application => {
          for (const draw of draws.splice(0, count)) await writeOnce(application, record, draw)
        })
      }
      const answers = { passed: 0, paused: 0 }

      for (const [index, member] of members.entries()) {
        const numRuns = release === 'debian' ? chooseRounds(3, 60) : chooseRounds(15, 60)
        for (const damage of [{}, ...(await fc.sample(fc.noBias(damageOf(member)), { seed: seed + index, numRuns }))]) {
          const label = `${member.name} with ${JSON.stringify(Object.entries(damage))} of ${listDataFiles(member)}`
          const damaged = () => open({ [member.name]: damage })
          const check = { type: 'files-complete', members: [member.name] } as const
          const gate = await filesCompleteCheck(check, damaged().ctx, gateContextOf({ signal: stepContext.signal }))
          const backup = await backUp(damaged(), [member.name])

          expect(backup.tree, label).toEqual(record)
          // The two may disagree, since their own sessions can make the server write a snapshot in between.
          expect(gate.warning, label).toBeUndefined()
          answers[gate.passed ? 'passed' : 'paused']++
          if (Object.keys(damage).length === 0) expect([gate.passed, backup.absent], label).toEqual([true, []])
          else if (gate.passed) {
            const server = await serve(copyWithDamage(member, damage), { classPath, jvmFlags, isStandalone: true })
            // A server that does not start loses nothing. Its trial finds that.
            if (server.state)
              expect(await readServedTree(() => dialLoopback(server.port, hangLimitMs)), label).toEqual(record)
            await server.stop()
          }
        }
      }
      expect(Math.min(answers.passed - members.length, answers.paused)).toBeGreaterThan(0)
    })
  })
}
