// Makes the tables of the project's README and of this folder's README from a result.
import { commandRows } from './command-list.ts'
import type { Target } from './report.ts'
import type { Result } from './saved-result.ts'

type Row = readonly string[]
/** Markdown by the name of its place in a page, which is between `<!-- NAME -->` and `<!-- /NAME -->`. */
export type Blocks = Readonly<Record<string, string>>

/** Rows and columns map a label to its part of a figure's name. A row's part replaces the `*` in a column's. */
interface Layout {
  readonly columns: Readonly<Record<string, string>>
  readonly rows: Readonly<Record<string, string>>
}

const largeTree: Layout = {
  columns: { 'in the logs': '*, logs', 'in a snapshot': '*, snapshot' },
  rows: { '`backup`': 'backup', '`node add`': 'node add', '`node restart`': 'node restart', '`restore`': 'restore' },
}

const layouts: Readonly<Record<string, readonly Layout[]>> = {
  backup: [
    {
      columns: { size: '*' },
      rows: { 'files on the node': 'data set', "dcosctl's copy in the store": 'bytes in the store' },
    },
    {
      columns: { 'time to copy': '*: wall', 'CPU time': '*: CPU here', memory: '*: largest process' },
      rows: {
        dcosctl: 'dcosctl, read back',
        'dcosctl without reading back': 'dcosctl, not read back',
        '`ssh tar | zstd -3 | rclone rcat`': 'ssh tar | zstd -3 | rclone',
        '`ssh tar | restic`': 'ssh tar | restic',
      },
    },
    {
      columns: { 'time to verify checksums': '*: wall', 'CPU time': '*: CPU here' },
      rows: { dcosctl: 'verify, manifest and checksums', '`rclone cat | sha256sum`': 'rclone cat | sha256sum' },
    },
  ],
  ensemble: [
    { columns: { rate: '*' }, rows: { 'the client during the backups': 'load' } },
    {
      columns: {
        'dcosctl over SSH': 'dcosctl: *',
        'dcosctl through the port': 'dcosctl through the port: *',
        '`ssh tar | zstd`': 'tar: *',
        "ZooKeeper's snapshot": 'snapshot: *',
        '`zk-shell`': 'zk-shell: *',
      },
      rows: {
        backup: 'backup',
        'restore, until all members serve': 'restore',
        'restore, until the command ends': 'restore to its end',
        outage: 'outage',
        'the backup finishes under load': 'backups that finished under load',
        'the restored state once existed': 'a state that existed',
        'no sequence number comes twice': 'no sequence number comes twice',
        'ACLs are kept': 'ACLs kept',
        'dead sessions hold no locks right afterwards': 'no locks of dead sessions',
      },
    },
  ],
  'slow-link': [
    {
      columns: { time: '*: time', 'on the line': '*: bytes' },
      rows: {
        '`ssh true`': 'ssh true',
        '`status`': 'status',
        '`check`': 'check',
        'an empty tree: tar': 'tar: empty',
        'an empty tree: `backup`': 'empty',
        '60 MB: tar': 'tar: backup',
        '60 MB: `backup`': 'backup',
        '60 MB: restore with tar': 'tar: restore',
        '60 MB: `restore`': 'restore',
        '60 MB: `node restart` of one member': 'restart',
        'DC/OS on 6 hosts: `backup`': 'DC/OS backup',
        'DC/OS on 6 hosts: `upgrade --plan`': 'DC/OS upgrade plan',
      },
    },
  ],
  rollout: [
    {
      columns: {
        upgrade: '*: upgrade',
        'patch and reboot': '*: patch',
        'services that the patching hurts': '*: patch, hurt',
      },
      rows: {
        'the default': 'default',
        '`atMost: auto`': 'auto',
        '`atMost: 30`': '30 at a time',
        'a script with batches of 30': 'batches of 30',
      },
    },
  ],
  upgrade: [
    {
      columns: { dcosctl: 'dcosctl: *', 'dcosctl with `auto`': 'auto: *', Ansible: 'ansible: *' },
      rows: { time: 'wall', 'CPU time': 'CPU here' },
    },
  ],
  maintain: [
    { columns: { dcosctl: 'dcosctl: *', Ansible: 'ansible: *' }, rows: { time: 'wall', 'CPU time': 'CPU here' } },
  ],
  'ensemble-upgrade': [
    {
      columns: { dcosctl: 'dcosctl: *', Ansible: 'Ansible: *' },
      rows: {
        'mean time': 'in all',
        'mean time without service': 'without service',
        'longest outage': 'longest outage',
        'mean number of elections': 'elections',
        'lost writes and expired sessions': 'lost writes and expired sessions',
      },
    },
  ],
  'api-restore': [
    {
      columns: { measured: '*' },
      rows: {
        'restoring into an empty tree': '50001 znodes into nothing',
        'CPU time for that': 'processor time of the client',
        'comparing with a tree that is unchanged since its backup': 'compared, unchanged',
        'the same without multiRead, as before 3.6': 'compared, unchanged, without multiRead',
        'comparing with a tree that a restore has created again': 'compared, created again',
        'the same without multiRead, which is two requests for each znode': 'compared, two requests each',
        'raising a sequence counter': 'sequence numbers counted up',
      },
    },
  ],
  walk: [
    {
      columns: { 'at 0.1 ms': '*, 0.1 ms', 'at 5 ms': '*, 5 ms' },
      rows: {
        'measured round trip': 'round trip',
        'dcosctl, before the others': 'dcosctl',
        'dcosctl, after the others': 'dcosctl, again',
        'kazoo, asynchronous': 'kazoo, asynchronous',
        '`node-zookeeper-client`, 512 requests at a time': 'node-zookeeper-client, 512 at a time',
        '`node-zookeeper-client`, one at a time': 'node-zookeeper-client, one at a time (2000 znodes)',
      },
    },
  ],
  decode: [
    {
      columns: { measured: '*' },
      rows: {
        'size of the files': 'size of the files',
        'checking the snapshot, per second': 'snapshot checked, per second of CPU',
        'replaying the logs, per second': 'logs in a state as inspect reads it, per second they add to CPU',
        'dcosctl reads the snapshot': 'state without logs as inspect reads it, CPU',
        'dcosctl reads the snapshot and the logs': 'state with logs as inspect reads it, CPU',
        'ZooKeeper reads the snapshot and the logs': "the same by ZooKeeper's own FileTxnSnapLog, CPU",
      },
    },
  ],
  inspect: [
    {
      columns: {
        'CPU time of `--json`': '--json, *: CPU',
        'memory of `--json`': 'memory of --json, 1 M znodes, *',
        'CPU time of `--stats`': '--stats, *: CPU',
        'memory of `--stats`': 'memory of --stats, 1 M znodes, *',
      },
      rows: { 'few changes': 'few changes in the logs', '100,000 changes': '100,000 changes in the logs' },
    },
  ],
  waiting: [
    {
      columns: { time: '*' },
      rows: {
        '`check`': 'check',
        '`check` with slow logins': 'check with slow logins',
        '`status`': 'status',
        '`status` with slow logins': 'status with slow logins',
        '`backup`': 'backup',
        '`backup` with a dead agent': 'backup with a dead agent',
        '`backup list` of 600 backups': 'backup list of 600',
      },
    },
  ],
  'many-backups': [
    {
      columns: { time: '*: wall', 'CPU time': '*: CPU', memory: '*: memory' },
      rows: {
        '`backup` into an empty bucket': 'first backup',
        '`backup`': 'backup',
        '`backup list`': 'list',
        '`backup prune`, which deletes one': 'prune',
      },
    },
  ],
  'large-cluster': [
    {
      columns: { 'CPU time': '*: CPU' },
      rows: {
        'the baseline': 'baseline',
        '`status`': 'status',
        '`check --all --json`': 'check --all --json',
        '`apps lint --live`': 'apps lint --live',
      },
    },
  ],
  commands: [
    {
      columns: {
        'CPU time, small': '*: CPU, small',
        'CPU time, large': '*: CPU, large',
        'memory, small': '*: memory, small',
        'memory, large': '*: memory, large',
      },
      rows: Object.fromEntries(commandRows.map(row => [`\`${row}\``, row])),
    },
  ],
  'large-tree': [largeTree],
  'million-znodes': [{ ...largeTree, columns: { 'in the logs': '*, logs' } }],
}

/** Returns the method, and for each bench its figures and all of its targets. */
export function renderBenchBlocks(result: Result): Blocks {
  const blocks: Record<string, string> = { summary: renderSummary(result), method: renderMethod(result) }
  for (const bench of new Set([...Object.keys(layouts), ...result.lines.map(line => line.bench)])) {
    const figures = (layouts[bench] ?? []).map(layout => renderFigures(result, bench, layout))
    blocks[bench] = [...figures, renderTargets(result, bench)].join('\n\n')
  }
  return blocks
}

/** Returns the main jobs as ratios, for the project's README. */
export function renderHeadlines(result: Result): string {
  const times = (bench: string, ours: string, theirs: string): string =>
    `${(findFigure(result, bench, ours).value / findFigure(result, bench, theirs).value).toFixed(1)}×`
  const copy = (theirs: string) => times('backup', 'dcosctl, read back: wall', `ssh tar | ${theirs}: wall`)
  const hours = (name: string) => findFigure(result, 'rollout', name).text
  const wide = (work: string) => times('rollout', `30 at a time: ${work}`, `batches of 30: ${work}`)
  const rollout = (bench: string) => times(bench, 'dcosctl: wall', 'ansible: wall')
  return [
    `- **Rollouts on 300 agents, simulated:** an upgrade takes ${hours('auto: upgrade')} with \`atMost: auto\`, and ${hours('default: upgrade')} by default. Patching takes ${hours('auto: patch')} and ${hours('default: patch')}.`,
    `- **The same with 30 at a time, simulated:** ${wide('upgrade')} a script's batches for an upgrade, and ${wide('patch')} for patching. There the batches take more from ${findFigure(result, 'rollout', 'batches of 30: patch, hurt').text} services than they can spare, and dcosctl from ${findFigure(result, 'rollout', '30 at a time: patch, hurt').text}.`,
    `- **Rollouts on a small lab:** ${rollout('upgrade')} Ansible for a simulated DC/OS, ${times('ensemble-upgrade', 'dcosctl: in all', 'Ansible: in all')} for ZooKeeper, and ${rollout('maintain')} for reboots. dcosctl also checks that each node would start again.`,
    `- **Copying ${findFigure(result, 'backup', 'data set').text} to S3:** ${copy('zstd -3 | rclone')} tar with rclone, and ${copy('restic')} restic. Only dcosctl decodes ZooKeeper's files, and reads its copy back.`,
    `- **A small backup:** ${times('ensemble', 'dcosctl: backup', 'tar: backup')} tar, and ${times('slow-link', 'backup: time', 'tar: backup: time')} tar over a slow line. dcosctl also checks the servers, takes a lock, and signs the backup.`,
    `- **A restore, until all servers serve:** ${times('ensemble', 'dcosctl: restore', 'tar: restore')} tar. dcosctl first verifies the backup, and keeps the old data for a rollback.`,
  ].join('\n')
}

/** Returns the table of the main jobs. */
function renderSummary(result: Result): string {
  const compare = (job: string, bench: string, ourName: string, tool: string, theirName: string): Row => {
    const ours = findFigure(result, bench, ourName)
    const theirs = findFigure(result, bench, theirName)
    const verdict = ['faster', 'as fast', '**slower**'][Math.sign(ours.value - theirs.value) + 1] ?? ''
    return [job, ours.text, `${tool}: ${theirs.text}`, verdict]
  }
  const onLargeCluster = (name: string, unit: string): string => {
    const target = listTargets(result).find(each => each.bench === 'large-cluster' && each.target === name)
    if (!target) throw new Error(`The result of large-cluster lacks "${name}".`)
    return `${formatNumber(target.ratio)} ${unit}${target.met ? '' : ` (**misses** the target of ${target.wanted})`}`
  }
  const copy = `Backup: copy ${findFigure(result, 'backup', 'data set').text} of ZooKeeper's files to S3`
  const ratio = onLargeCluster('check --all --json, CPU time in times of the baseline', 'times a baseline')
  const cpu = `${findFigure(result, 'large-cluster', 'check --all --json: CPU').text} of CPU time, ${ratio}`
  const memory = onLargeCluster('check --all --json, MB of memory', 'MB')
  const table = renderTable(
    ['job', 'dcosctl', 'compared with', 'dcosctl is'],
    [
      compare(copy, 'backup', 'dcosctl, read back: wall', 'tar, zstd and rclone', 'ssh tar | zstd -3 | rclone: wall'),
      compare('Backup: the same copy', 'backup', 'dcosctl, read back: wall', 'restic', 'ssh tar | restic: wall'),
      compare('Backup of a busy ZooKeeper with 10,000 znodes', 'ensemble', 'dcosctl: backup', 'tar', 'tar: backup'),
      compare(
        'Restore of that backup, until three servers serve',
        'ensemble',
        'dcosctl: restore',
        'tar',
        'tar: restore',
      ),
      compare(
        'Backup of 60 MB over a line of 60 ms and 50 Mbit/s',
        'slow-link',
        'backup: time',
        'tar and gzip',
        'tar: backup: time',
      ),
      compare('Upgrade of a simulated DC/OS on 33 hosts', 'upgrade', 'dcosctl: wall', 'Ansible', 'ansible: wall'),
      compare(
        'Upgrade of three ZooKeeper servers',
        'ensemble-upgrade',
        'dcosctl: in all',
        'Ansible',
        'Ansible: in all',
      ),
      compare('Patch and reboot of 12 simulated agents', 'maintain', 'dcosctl: wall', 'Ansible', 'ansible: wall'),
      ['Health check of 10,000 simulated agents', `${cpu}; ${memory}`, '', ''],
    ],
  )
  return `${table}\n\nEach row is from one run, but the rows are not all from the same machine. Only the row that names a line had a network between the tool and the servers. On DC/OS, dcosctl was set to wait no longer than the playbook does.`
}

/** @throws Error if the page has no place for one of the blocks */
export function insertBlocks(page: string, blocks: Blocks): string {
  return Object.entries(blocks).reduce((text, [name, block]) => {
    const place = new RegExp(`^<!-- ${name} -->$.*?^<!-- /${name} -->$`, 'ms')
    if (!place.test(text)) throw new Error(`The page lacks the lines <!-- ${name} --> and <!-- /${name} -->.`)
    return text.replace(place, () => `<!-- ${name} -->\n${block}\n<!-- /${name} -->`)
  }, page)
}

function renderMethod(result: Result): string {
  const listNames = (names: Iterable<string>) =>
    new Intl.ListFormat('en-GB').format([...names].map(name => `\`${name}\``))
  const targets = listTargets(result)
  const missed = targets.filter(({ met }) => !met)
  const benches = listNames(new Set(missed.map(({ bench }) => bench)))
  const runRows = result.runs.map(({ benches: measured, commit, date, machine }) => [
    listNames(measured),
    commit,
    date,
    `${machine.cores} cores (${machine.cpu})`,
    machine.node,
    String(machine.loadBefore[0]),
  ])
  return [
    renderTable(['benches', 'commit', 'date', 'machine', 'Node', 'load at the start'], runRows),
    `dcosctl **misses ${missed.length} of its ${targets.length} targets**${benches && `, in ${benches}`}.`,
  ].join('\n\n')
}

function renderFigures(result: Result, bench: string, { columns, rows }: Layout): string {
  const cells = (row: string): Row =>
    Object.values(columns).map(column => findFigure(result, bench, column.replace('*', row)).text)
  return renderTable(
    ['', ...Object.keys(columns)],
    Object.entries(rows).map(([label, row]) => [label, ...cells(row)]),
  )
}

function renderTargets(result: Result, bench: string): string {
  const rows = listTargets(result)
    .filter(target => target.bench === bench)
    .map(({ target, ratio, wanted, met }) => [
      target,
      formatNumber(ratio),
      wanted.replace('<=', '≤').replace('>=', '≥'),
      met ? 'met' : '**missed**',
    ])
  return renderTable(['target', 'reached', 'wanted', 'result'], rows)
}

function renderTable(head: Row, rows: readonly Row[]): string {
  const renderRow = (cells: Row): string => `| ${cells.map(cell => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [renderRow(head), `|${'---|'.repeat(head.length)}`, ...rows.map(renderRow)].join('\n')
}

function findFigure({ lines }: Result, bench: string, name: string): { readonly value: number; readonly text: string } {
  const figure = lines.filter(line => 'case' in line).find(line => line.bench === bench && line.case === name)
  if (!figure) throw new Error(`The result of ${bench} lacks "${name}".`)
  return { value: figure.value, text: `${formatNumber(figure.value)} ${figure.unit}`.trim() }
}

const listTargets = ({ lines }: Result): readonly Target[] => lines.filter(line => 'target' in line)

const formatNumber = (value: number): string => value.toLocaleString('en-US', { maximumSignificantDigits: 3 })
