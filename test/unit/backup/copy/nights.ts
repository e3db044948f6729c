// A control host with directories as stores. Its nights are real, but for the run: that only writes a small backup.

import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { buildOnlineBackupPlan } from '../../../../runbooks/backup.ts'
import { listBackupsInStore } from '../../../../src/backup/copy/copy.ts'
import { recordWrittenBackup } from '../../../../src/backup/copy/lost-backups.ts'
import { DcosctlError, errorMessage } from '../../../../src/base/errors.ts'
import { terminalReporter } from '../../../../src/cli/terminal-reporter.ts'
import { clusterFileSchema } from '../../../../src/cluster/config/schema.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { createClusterContext } from '../../../../src/cluster/context/open.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { backUpToFirstWorkingStore } from '../../../../src/runs/backup-command/fail-over.ts'
import type { RunResult } from '../../../../src/runs/drive.ts'
import type { Store } from '../../../../src/store/store.ts'
import { launcher } from '../../../utils/launcher.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready } from '../../../utils/signing.ts'
import { factsOf } from '../../runbooks/facts.ts'
import { withBackupNotifications } from '../../runs/backup-command/around-run.ts'
import { backupAt, takeBackupAt } from '../../store/history.ts'

const cluster = { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
export const nameOn = (day: number): string => backupAt(`2026-11-${day}T02`)

async function take(ctx: ClusterContext, day: number): Promise<RunResult> {
  const [run, store] = [nameOn(day), await ctx.store()]
  const options = { store: store.where, encryption: 'none', method: 'files' } as const
  const plan = buildOnlineBackupPlan(factsOf({ masters: 1, agents: 0 }), options, { within: 1, every: 1, steady: 0 })
  const state = createInitialRunState({
    event: 'run-started',
    run,
    plan,
    by: { user: 'ana', host: 'desk', pid: 1, token: 1 },
  })
  try {
    const finished = new Date(`2026-11-${day}T02:00:00Z`)
    await takeBackupAt(store, cluster, `2026-11-${day}T02`, { finished, apps: [{ id: `/day${day}`, cmd: 'true' }] })
    await recordWrittenBackup(ctx, run)
    return { run, state, outcome: { run: 'finished' } }
  } catch (error) {
    return {
      run,
      state,
      outcome: { run: 'failed', stop: { part: 'backup/take', why: 'step', reason: errorMessage(error) } },
    }
  }
}

export function site({ hasCopy = true, more = {} } = {}) {
  const folder = scratch()
  const [main, offsite] = [join(folder, 'main'), join(folder, 'offsite')]
  for (const path of [main, offsite]) mkdirSync(path)
  const settings = {
    cluster,
    masters: [{ name: 'm1', address: '127.0.0.1', port: 1 }],
    ssh: {},
    store: { directory: main },
    ...(hasCopy && { copies: { offsite: { directory: offsite } } }),
    encryption: 'none',
    notify: { textfile: join(folder, 'lab.prom') },
    ...more,
  }
  const configPath = join(folder, 'dcosctl.yaml')
  writeFileSync(configPath, stringify(settings))
  const file = clusterFileSchema.parse(settings)

  function host(name: string) {
    const environment = { XDG_STATE_HOME: join(folder, name), HOME: folder, PATH: process.env.PATH }
    hasKeyAlready(environment.XDG_STATE_HOME)
    const ctx = createClusterContext(file, environment, terminalReporter)
    const complaints: string[] = []
    const warn = (line: string) => void complaints.push(line)
    const watching = { file, configPath, environment, isScheduled: false, warn }
    return {
      ctx,
      complaints,
      /** @param spoil changes the main store */
      async night(day: number, { only, spoil }: { only?: string; spoil?: (store: Store) => Store } = {}) {
        const spoilt = spoil ? { ...ctx, store: () => ctx.store().then(spoil) } : ctx
        const { error } = await withBackupNotifications(watching, () =>
          backUpToFirstWorkingStore(spoilt, only, one => take(one, day)),
        )
        if (error && !(error instanceof DcosctlError)) throw error
        return {
          exit: error?.exitCode ?? 0,
          message: [error?.message, error?.state, ...(error?.next ?? [])].join('\n'),
        }
      },
      type(line: string) {
        return spawnSync(launcher, line.split(' '), { cwd: folder, env: environment, encoding: 'utf8' })
      },
    }
  }

  const desk = host('desk')
  return {
    ...desk,
    host,
    main,
    offsite,
    names: async (store: string) => (await listBackupsInStore(desk.ctx, store)).assessed.map(one => one.backup),
    metric: (name: string, store: string) =>
      Number(
        new RegExp(`^dcosctl_backup_store_${name}{.*store="${store}"} (.*)$`, 'm').exec(
          readFileSync(join(folder, 'lab.prom'), 'utf8'),
        )?.[1],
      ),
  }
}

export function takeAway(directory: string): () => void {
  renameSync(directory, `${directory}.away`)
  return () => renameSync(`${directory}.away`, directory)
}

/** Leaves an empty mount point. */
export function unmount(directory: string): () => void {
  const putBack = takeAway(directory)
  mkdirSync(directory)
  return () => {
    renameSync(directory, `${directory}.local`)
    putBack()
  }
}
