// @module-tag extended
// Files as people write them, deployed on real hosts. Each test goes on where the one before it left the cluster.

import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parsePlan } from '../../../src/plan/dcos-plan.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { putApp } from '../helpers/lab-apps.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectSuccess, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

describe('apps from files', unless(labUnavailable({ s3: false })), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-apply-'))
    for (const name of ['store', 'apps']) mkdirSync(join(folder, name))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 4, s3: false })
    operator = operatorOf(lab, { file: { store: { directory: join(folder, 'store') } } })
    await untilWell(operator)
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  const dcosctl = (...args: readonly string[]) => expectSuccess(operator, args)

  test('after they are applied, the cluster is the same as the files, and as its export', async () => {
    const [apps, exported] = [join(folder, 'apps'), join(folder, 'exported')]
    for (const name of ['type-left-out.json', 'pod.json', 'persistent.json', 'order-by-group.json', 'merge-key.yaml'])
      copyFileSync(join(import.meta.dirname, '../../fixtures/app-files', name), join(apps, name))
    writeFileSync(join(apps, 'team.yaml'), 'id: /team/job\ncmd: ./job\ncpus: 0.1\nexecutorResources: { mem: 64 }\n')

    await dcosctl('apps', 'apply', apps, '--prune', '/', '--confirm', 'lab')

    expect(await dcosctl('apps', 'diff', apps)).toContain('are the same')
    await dcosctl('apps', 'export', exported)
    expect(JSON.parse(readFileSync(join(exported, 'shop/a.json'), 'utf8'))).toMatchObject({ instances: 2, mem: 256 })
    await dcosctl('apps', 'diff', 'live', exported, '--exit-code')
    await dcosctl('apps', 'lint', exported, '--live', '--fail-on', 'error')
  })

  test('an empty Marathon gets them back from a backup, with their roles and groups', async () => {
    await dcosctl('backup')
    await onNode(lab, 'm1', `curl -fsS -X DELETE http://${lab.node('m1').address}:8080/v2/groups/`)

    await dcosctl('restore', 'latest', '--only', 'marathon', '--confirm', 'lab')

    expect(await dcosctl('apps', 'diff', 'latest')).toContain('are the same')
  })

  test('a saved plan without steps for groups, as releases made them, is refused with the command that saves it again', async () => {
    const file = join(folder, 'plan.json')
    const mirror = ['restore', 'latest', '--only', 'marathon', '--how', 'mirror', '--plan']
    await putApp(lab, '/other/new', { cmd: 'sleep 9', cpus: 0.1 })
    await dcosctl(...mirror, '--out', file)
    const { release: _, ...plan } = parsePlan(JSON.parse(readFileSync(file, 'utf8')))
    writeFileSync(file, JSON.stringify({ ...plan, stages: plan.stages.filter(({ id }) => id !== 'empty-groups') }))

    const { exit, stderr } = await operator.dcosctl(['restore', file, '--confirm', 'lab'])

    expect(exit).toBe(10)
    expect(stderr).toContain('--only marathon --how mirror --plan --out FILE')
  })
})
