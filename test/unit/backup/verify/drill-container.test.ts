import { expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import { shellWith } from '../../operations/members/shell.ts'

test("a drill's container has the host's users with the host's network, as Docker demands with userns-remap", () => {
  const script = readScript(import.meta, '../../../../src/backup/verify/scripts/drill-container-unit.sh')

  const { said } = shellWith({ docker: 'echo "$@"' })(`set -- docker image drill / host\n${script}`)

  expect(said).toContain('--network host --userns host')
})
