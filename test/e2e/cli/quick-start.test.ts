// @module-tag extended
// The README's quick start, typed on a terminal: the backup opens with the new key, also with the real age.
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type Lab, type LabOptions, labUnavailable, labUp } from '../../lab/lab.ts'
import { page } from '../../repo/manual/pages.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { deskOf } from '../helpers/desk.ts'

const [, section = ''] = /^## Quick start$(.*?)^## /ms.exec(page('README.md').text) ?? []
const [init = '', backup = '', verify = ''] = [...section.matchAll(/^bin\/(dcosctl .*)$/gm)].map(([, line]) => line)
const missing = notInstalled(['tmux', 'age', 'zstd'])

async function startLab(options: LabOptions): Promise<Lab> {
  const lab = await labUp({ ...options, dir: join(scratch(), 'lab') })
  onTestFinished(() => lab.down())
  return lab
}

function terminalOn(lab: Lab) {
  const desk = deskOf(lab)
  onTestFinished(() => desk.close())
  return {
    untilSucceeds: (line: string) => until(line, 120, async () => (await desk.type(line)).exit === 0, 1000),
    async type(line: string): Promise<string> {
      const { exit, text } = await desk.type(line, 240)
      expect(exit, `${line}\n${text.join('\n')}`).toBe(0)
      return text.join('\n')
    },
  }
}

const listWithAge = 'age -d -i age.key backups/*/20*/zookeeper/files.tar.zst.age | zstd -d | tar -t'

test('DC/OS, into a folder and into a bucket', unless(missing ?? labUnavailable()), async () => {
  const lab = await startLab({ masters: 1, agents: 1 })
  const { type, untilSucceeds } = terminalOn(lab)
  const ours = init.replace('10.0.0.11', lab.node('m1').address)

  // It fails while the master starts, and is typed again.
  await untilSucceeds(`${ours} >printed`)
  await untilSucceeds('dcosctl check')
  const [signer] = /SHA256:\S+/.exec(await type('cat printed')) ?? []
  await type(backup)
  await type(verify)

  expect(await type(listWithAge)).toContain('version-2/log.')
  // What init said to keep is all that a new control host needs.
  await type(
    `XDG_STATE_HOME=~/new dcosctl init --from backups --signer ${signer} --age-identity age.key --config new.yaml`,
  )

  const { bucket, endpoint, accessKey, secretKey } = lab.description.s3 ?? {}
  const s3 = `export AWS_ACCESS_KEY_ID=${accessKey} AWS_SECRET_ACCESS_KEY=${secretKey} DCOSCTL_CONFIG=s3.yaml;`
  const store = `--store s3://${bucket}/first --endpoint ${endpoint} --encrypt-to $(age-keygen -y age.key)`
  await type(`${s3} ${ours.replace(/--store .*/, store)}`)
  await type(`${s3} ${backup}`)
  await type(`${s3} ${verify}`)
})

test('an ensemble', unless(missing ?? labUnavailable({ s3: false })), async () => {
  const lab = await startLab({ hosts: 1, s3: false })
  await startEnsemble(lab, ['zk1'])
  const { type } = terminalOn(lab)

  await type(init.replace('--master 10.0.0.11', `--zookeeper ${lab.node('zk1').address}`))
  await type(backup)
  await type(verify)

  expect(await type(listWithAge)).toContain('version-2/')
})
