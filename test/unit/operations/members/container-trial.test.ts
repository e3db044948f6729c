// @module-tag slow
// When the container of today says nothing about the next one, or a trial can't have all that it has.
import { readFileSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { shellQuote } from '../../../../src/base/text/shell-quote.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { parseContainer } from '../../../../src/cluster/ensemble/container/facts.ts'
import { findWhyNextContainerIsUnknown } from '../../../../src/operations/members/trial/container-trial.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { openFolder, shellWith, writeFiles } from './shell.ts'

const recorded = parseContainer(
  'podman',
  readFileSync(join(import.meta.dirname, '../../../fixtures/containers/podman.inspect.txt'), 'utf8'),
)

test.each([
  ['zk.container', true],
  ['zk.container.d/heap.conf', true],
  ['variables', true],
  ['work/relative', true],
  ['pull.sh', true],
  ['project/compose.yaml', true],
  ['project/.env', true],
  ['project/zk.env', true],
  ['named-by-label', true],
  ['server.log', false],
  ['zk.service.d/dcosctl.conf', false],
])('an edit of %s would make another container: %s', async (edited, isAnother) => {
  const folder = openFolder()
  writeFiles(folder, { 'work/unused': '', [edited]: 'new' })
  const run = `run --env-file ${folder}/variables --env-file=relative zookeeper >> ${folder}/server.log`
  const shown = [
    ...['FragmentPath=/run/systemd/generator/zk.service', `SourcePath=${folder}/zk.container`],
    ...[`DropInPaths=${folder}/zk.service.d/dcosctl.conf`, `WorkingDirectory=${folder}/work`],
    `ExecStartPre={ path=${folder}/pull.sh ; argv[]=${folder}/pull.sh ; }`,
    `ExecStart={ path=/bin/sh ; argv[]=/bin/sh -c podman ${run} ; }`,
  ]
  const sh = shellWith({ podman: `echo ${recorded.imageId}`, systemctl: `echo '${shown.join('\n')}'` })
  const host: Host = {
    ...(await fakeEnsemble().ctx.hosts.host('zk1')),
    async run(script, { variables = {}, args = [] }) {
      const { exit } = sh(`set -- ${args.map(shellQuote).join(' ')}\n${withVariables(script, variables)}`)
      return { exit: exit ?? 1, stdout: '', stderr: '' }
    },
  }
  const labels = {
    'com.docker.compose.project.working_dir': `${folder}/project`,
    'com.docker.compose.project.config_files': 'compose.yaml',
    'com.docker.compose.project.environment_file': `${folder}/named-by-label`,
  }
  const ask = () =>
    findWhyNextContainerIsUnknown(host, { ...recorded, labels, createdAt: '2001-01-01T00:00:00Z' }, 'zk.service')

  expect((await ask()) !== undefined).toBe(isAnother)
  utimesSync(join(folder, edited), 1, 1)
  expect(await ask()).toBeUndefined()
})

test.each([
  ['1 [PATH=/bin]', true],
  ['0 [PATH=/bin PASSWORD=*******]', true],
  ['0 [PATH=/bin ZOO_4LW_COMMANDS_WHITELIST=*]', false],
])('a container of Podman with the secrets and variables %s gets no trial: %s', (answer, isSkipped) => {
  const script = readScript(import.meta, '../../../../src/operations/members/trial/scripts/inspect-host.sh')
  const folder = openFolder()
  const variables = { unit: '', user: '', pid: '', dataDir: folder, dataLogDir: folder, beforeBoot: 'false' }
  const sh = shellWith({ podman: `echo '${answer}'`, systemctl: '', unshare: '' })

  const { said } = sh(script, { ...variables, podmanContainer: 'zk', jaasFile: '', hasEmptyData: 'false' })

  expect(atob(/^unsupported (\S*)/m.exec(said)?.[1] ?? '').includes('secrets of Podman')).toBe(isSkipped)
})
