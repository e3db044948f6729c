// Adds a release to `releases/`: its own dcosctl works on labs, and what it stored and printed is kept.
//   node test/compat/add-release.ts COMMIT [SITE…]
// Needs what the full lab needs (test/lab/README.md), age-keygen, jq and zstd. A site that is there is never made again.
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Lab, type LabOptions, labUp } from '../lab/lab.ts'
import { controlHost } from './control-host.ts'
import { recordCluster } from './record/cluster.ts'
import { recordConnect } from './record/connect.ts'
import { recordEnsemble } from './record/ensemble.ts'
import { recordMaintenance } from './record/maintenance.ts'
import { recordMembers } from './record/members.ts'
import { recordMoves } from './record/moves.ts'
import { recordPatching } from './record/patching.ts'
import { createRecorder, pack, type Recorder } from './record/recorder.ts'
import { recordRecovery } from './record/recovery.ts'
import { recordRollout } from './record/rollout.ts'
import { recordTasks } from './record/tasks.ts'
import { releasedDcosctl } from './released-dcosctl.ts'
import { type Site, sites } from './sites.ts'

interface Recording {
  readonly lab: LabOptions
  readonly logName: string
  record(lab: Lab, recorder: Recorder, commit: string): Promise<void>
}

const recordings: Readonly<Record<Site, Recording>> = {
  host: { lab: {}, logName: 'made.log', record: recordCluster },
  maintenance: { lab: { agents: 2, s3: false }, logName: 'made-maintenance.log', record: recordMaintenance },
  ensemble: { lab: { hosts: 3, s3: false }, logName: 'made-ensemble.log', record: recordEnsemble },
  rollout: { lab: { hosts: 3, s3: false }, logName: 'made-rollout.log', record: recordRollout },
  connect: { lab: { hosts: 3, s3: false }, logName: 'made-connect.log', record: recordConnect },
  recovery: {
    lab: { masters: 1, agents: 1, s3: false, databases: true },
    logName: 'made-recovery.log',
    record: recordRecovery,
  },
  members: { lab: { hosts: 5, s3: false }, logName: 'made-members.log', record: recordMembers },
  patching: {
    lab: { masters: 1, agents: 2, s3: false, databases: true },
    logName: 'made-patching.log',
    record: recordPatching,
  },
  tasks: { lab: { masters: 1, agents: 2, s3: false, mesos: 'real' }, logName: 'made-tasks.log', record: recordTasks },
  moves: { lab: { masters: 1, agents: 3, s3: false, mesos: 'real' }, logName: 'made-moves.log', record: recordMoves },
}

const [commit, ...named] = process.argv.slice(2)
const wanted = sites.filter(site => named.length === 0 || named.includes(site))
if (commit === undefined || wanted.length < named.length)
  throw new Error(`Usage: node test/compat/add-release.ts COMMIT [${sites.join('|')}]…`)
for (const site of wanted) await addSite(commit, site)

/** A recording that fails leaves nothing in `releases/`. */
async function addSite(commit: string, site: Site): Promise<void> {
  const releasesFolder = join(import.meta.dirname, 'releases', commit)
  const archive = `${site}.tar.zst`
  if (existsSync(join(releasesFolder, archive)))
    throw new Error(`${releasesFolder} has ${archive} already. It is never made again.`)
  const { lab: options, logName, record } = recordings[site]
  const program = releasedDcosctl(commit)
  const dir = mkdtempSync(join(tmpdir(), 'dcosctl-release-'))
  const output = join(dir, 'output')
  mkdirSync(output)
  const lab = await labUp({ ...options, plainProcesses: true, dir: join(dir, 'lab') })
  const host = controlHost(lab, program)
  try {
    await record(lab, createRecorder(host, output, logName), commit)
    rmSync(join(host.home, '.cache'), { recursive: true, force: true })
    const owners = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner']
    pack(['-C', host.folder, ...owners, 'home', 'cron.d'], join(output, archive))
    cpSync(output, releasesFolder, { recursive: true })
  } finally {
    await lab.down()
    host.close()
    rmSync(dir, { recursive: true, force: true })
  }
}
