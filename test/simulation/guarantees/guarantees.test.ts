// @module-tag heavy
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const page = readFileSync(new URL('../../../runbooks/manual/reference/guarantees.md', import.meta.url), 'utf8')
const [guarantees = [], others = []] = page
  .split('\n## Backups and pruning')
  .map(part => [...part.matchAll(/^(\d+)\. \*\*(.*?)\*\*/gm)].map(([, number = '', words = '']) => [number, words]))

/** A real shell knows no virtual time: test/unit/runs/check-hook.test.ts has that one. */
const simulated = guarantees.filter(([, words]) => !words?.includes('hooks.check'))

test('the page has its guarantees', () => {
  expect([guarantees.length, simulated.length]).toEqual([12, 11])
})

test.each(simulated)('guarantee %s holds: %s', async (number = '') => {
  const { stdout } = await promisify(execFile)(process.execPath, [`${import.meta.dirname}/main.ts`, number])

  expect(stdout).toMatch(/^(held: .*\n)+$/)
})

const [nights, inDoubt, maintain] = [
  'runs/backup-command/nights',
  'backup/prune/in-doubt',
  'operations/maintain/maintain',
]

/** The file below test/unit, and words of the test that tries to break it. */
const testByGuarantee = {
  13: [nights, "the signing key's mode"],
  14: [nights, 'the data, which is gone'],
  15: ['backup/failing-parts', 'a bootstrap host that answers'],
  16: [nights, 'deleting in the bucket'],
  17: [nights, 'that is stopped while it waits for a quorum'],
  18: [nights, 'fails in its trial too'],
  19: [nights, 'is not verified by a key that does not open it'],
  20: ['backup/verify/not-reached', 'does not hide the other backups'],
  21: [inDoubt, 'within never counts from a future date'],
  22: [inDoubt, 'outlives its manifest'],
  23: [inDoubt, 'complete backups do not expire'],
  24: [inDoubt, 'backup remove looks again'],
  25: ['backup/verify/drill', 'a server that serves something else'],
  26: ['../e2e/restore/restore-by-hand', 'the lines that open a backup'],
  27: ['plan/expected-plan', 'an option that only the new plan has'],
  28: ['engine/planned-stop', 'is made although the process dies'],
  29: ['engine/planned-stop', 'with room for two masters of three begins none'],
  30: ['runs/approved', 'keeps the saved window'],
  31: ['plan/larger-losses', 'if it has grown'],
  32: ['runs/approved', 'fails until it is waived'],
  33: ['engine/window', 'has just passed within'],
  34: ['sweep/whole-restore', 'ends with the same data on all masters'],
  35: ['sweep/whole-restore', 'stops nothing where'],
  36: ['sweep/undo-restore', 'stops nothing that it could not start again'],
  37: ['operations/restore/applications/listed-items', 'counts as a loss where it is changed'],
  38: ['sweep/undo-restore', 'the copy that would win an election'],
  39: ['cluster/ensemble/container-hold', 'a policy that is still off is named'],
  40: ['operations/restore/volumes/guards', 'is refused with its service, agent and folder'],
  41: ['operations/restore/volumes/guards', 'keeps its agent from being activated'],
  42: ['../e2e/cli/only-reads', 'no znode, file, process, unit, task or setting differs'],
  43: ['engine/power-cut', 'every single power cut'],
  44: ['cluster/lock/zookeeper/write-lock', 'a second operator is refused and told who has it'],
  45: ['cluster/gates/can-start', 'is not taken down: %s'],
  46: [maintain, 'the last instance needs an acceptance'],
  47: [maintain, 'volumes are newer than the plan'],
  48: [maintain, 'state has changed since the plan'],
  49: [maintain, 'trial start in its own turn'],
  50: ['operations/members/plans', 'a member is not taken for down'],
  51: ['operations/members/edited-settings', 'an edit that can not be read'],
  52: ['operations/members/plans', 'from a failed command is stopped too'],
  53: ['operations/members/membership/plan', 'keeps a dead server in the cluster file'],
  54: ['operations/members/server-scripts', 'a new server whose start runs'],
  55: ['operations/nodes/reinstall', 'has lost its holds'],
  56: ['operations/recover/plan', 'could not be fetched needs an acceptance'],
}

test('each other guarantee has its test', () => {
  expect(others.map(([number]) => number)).toEqual(Object.keys(testByGuarantee))
  for (const [file, words] of Object.values(testByGuarantee))
    expect(readFileSync(new URL(`../../unit/${file}.test.ts`, import.meta.url), 'utf8')).toContain(words)
})

test('each claim of the README leads to the guarantees', () => {
  const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8')
  const claims = /^## Why not a script\?\n(.*?)^## /ms.exec(readme)?.[1]?.match(/^- .*/gm) ?? []

  expect(claims).not.toEqual([])
  expect(claims.filter(claim => !claim.includes('reference/guarantees.md#'))).toEqual([])
})
