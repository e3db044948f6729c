// @module-tag heavy
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const page = readFileSync(new URL('../../../runbooks/manual/reference/guarantees.md', import.meta.url), 'utf8')
const guarantees = [...page.matchAll(/^(\d+)\. \*\*/gm)].map(([, number = '']) => number)

/** The groups in `attempts.ts`. */
const attemptsByGuarantee = {
  4: ['no-answer'],
  5: ['overrides'],
  6: ['other-masters', 'node-left-down'],
  7: ['own-health'],
  8: ['canaries', 'absent-agents', 'failure-budget', 'finished-agents'],
  9: ['missing-tasks', 'vanished-apps'],
  10: ['ordinary-work'],
}

test.each(Object.entries(attemptsByGuarantee).flatMap(([number, groups]) => groups.map(group => [number, group])))(
  'guarantee %s holds: %s',
  async (_, group = '') => {
    const { stdout } = await promisify(execFile)(process.execPath, [`${import.meta.dirname}/main.ts`, group])

    expect(stdout).toMatch(/^(held: .*\n)+$/)
  },
)

const [nights, inDoubt, maintain] = [
  'runs/backup-command/nights',
  'backup/prune/in-doubt',
  'operations/maintain/maintain',
]

/** Files below test/unit, and words of the tests that try to break it. */
const testsByGuarantee = {
  1: [['../e2e/cli/only-reads', 'no znode, file, process, unit, task or setting differs']],
  2: [['engine/power-cut', 'every single power cut']],
  3: [['cluster/lock/zookeeper/write-lock', 'a second operator is refused and told who has it']],
  4: [['sweep/whole-restore', 'stops nothing where']],
  6: [['operations/members/plans', 'a member is not taken for down']],
  7: [
    ['cluster/gates/can-start', 'is not taken down: %s'],
    [maintain, 'trial start in its own turn'],
    ['cluster/discovery/member-files', 'keep their server running'],
    ['operations/members/trial-end', '"not tried" is no pass'],
    ['operations/members/edited-settings', 'an edit that can not be read'],
  ],
  11: [['runs/check-hook', 'a failing hook keeps the next node up']],
  12: [
    [maintain, 'the last instance needs an acceptance'],
    [maintain, 'volumes are newer than the plan'],
    [maintain, 'state has changed since the plan'],
  ],
  13: [
    ['plan/expected-plan', 'an option that only the new plan has'],
    ['runs/approved', 'keeps the saved window'],
    ['plan/larger-losses', 'if it has grown'],
    ['runs/approved', 'fails until it is waived'],
  ],
  14: [['engine/planned-stop', 'is made although the process dies']],
  15: [
    ['engine/planned-stop', 'with room for two masters of three begins none'],
    ['engine/window', 'has just passed within'],
  ],
  16: [
    [nights, "the signing key's mode"],
    ['cluster/discovery/lost-files', 'loses nothing with any of its files'],
    [nights, 'the data, which is gone'],
    [nights, 'that is stopped while it waits for a quorum'],
    [nights, 'fails in its trial too'],
  ],
  17: [
    ['backup/failing-parts', 'a bootstrap host that answers'],
    [nights, 'deleting in the bucket'],
  ],
  18: [
    ['backup/verify/drill', 'a server that serves something else'],
    [nights, 'is not verified by a key that does not open it'],
    ['backup/verify/not-reached', 'does not hide the other backups'],
    ['health/what-was-seen', 'only of what was opened'],
    ['health/what-was-seen', 'backup-opened'],
  ],
  19: [
    ['../simulation/backups/histories', 'no prune loses a kind of data'],
    [inDoubt, 'within never counts from a future date'],
    [inDoubt, 'outlives its manifest'],
    [inDoubt, 'complete backups do not expire'],
    [inDoubt, 'backup remove looks again'],
  ],
  20: [['../e2e/restore/restore-by-hand', 'the lines that open a backup']],
  21: [
    ['sweep/whole-restore', 'ends with the same data on all masters'],
    ['runbooks/restore-whole', 'nothing is stopped before it is known to start again'],
    ['sweep/undo-restore', 'stops nothing that it could not start again'],
    ['cluster/ensemble/container-hold', 'a policy that is still off is named'],
  ],
  22: [['sweep/undo-restore', 'the copy that would win an election']],
  23: [['operations/restore/applications/listed-items', 'counts as a loss where it is changed']],
  24: [
    ['operations/restore/volumes/guards', 'is refused with its service, agent and folder'],
    ['operations/restore/volumes/guards', 'keeps its agent from being activated'],
  ],
  25: [
    ['operations/nodes/reinstall', 'has lost its holds'],
    ['operations/recover/plan', 'could not be fetched needs an acceptance'],
  ],
}

test('there are at most 25 guarantees, and each has its tests', () => {
  expect(guarantees.length).toBeLessThanOrEqual(25)
  expect(guarantees).toEqual(Object.keys({ ...attemptsByGuarantee, ...testsByGuarantee }))
  for (const [file, words] of Object.values(testsByGuarantee).flat())
    expect(readFileSync(new URL(`../../unit/${file}.test.ts`, import.meta.url), 'utf8')).toContain(words)
})

test('each claim of the README leads to the guarantees', () => {
  const readme = readFileSync(new URL('../../../README.md', import.meta.url), 'utf8')
  const claims = /^## Why not a script\?\n(.*?)^## /ms.exec(readme)?.[1]?.match(/^- .*/gm) ?? []

  expect(claims).not.toEqual([])
  expect(claims.filter(claim => !claim.includes('reference/guarantees.md#'))).toEqual([])
})
