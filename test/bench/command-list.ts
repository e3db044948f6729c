// The commands of the `commands` bench, each with what shows that it did its work.

const canStart = /^Yes, (this|the upgrade) can start/
const isIntact = /^Backup \S+ is intact/
/** These say it with their exit code. */
const nothing = /^/

/** In their order. `FOLDER` is a scratch folder, and `RUN` the first backup. Rows leave out what follows `|`. */
export const listCommands = (agents: number): Readonly<Record<string, RegExp>> => ({
  'backup | --json': /"status": "finished"/,
  'backup --way api | --json': /"status": "finished"/,
  'backup list': /2 backups/,
  'backup show | RUN': /zookeeper\/files\.tar/,
  'backup verify --level stored | RUN': isIntact,
  'backup verify | RUN': isIntact,
  'backup verify --open | RUN': /^ZooKeeper: \d+ znodes/m,
  'backup extract | RUN --to FOLDER/extracted': /^Extracted \d+ objects/,
  'backup diff | RUN': /no difference/,
  'backup prune --plan': /0 of 2 will be deleted/,
  'inspect zookeeper --stats | RUN': /: exact at/,
  'inspect replicated-log | FOLDER/extracted/replicated-log/m2/replicated_log': /registry/,
  'restore --only path:/dcos-service-1 --plan | RUN': canStart,
  'restore --only zookeeper --plan | RUN': canStart,
  'restore --only replicated-log --plan | RUN': canStart,
  'restore --only marathon --plan | RUN': canStart,
  'apps export | FOLDER/apps': new RegExp(`^${agents * 1.5} files written`),
  'apps lint | FOLDER/apps': new RegExp(`^${agents * 1.5} definitions checked`, 'm'),
  'apps diff | RUN': /are the same/,
  'apps apply --plan | FOLDER/apps': canStart,
  status: new RegExp(`^Agents +${agents} active`, 'm'),
  check: /^healthy +volumes-known/m,
  'frameworks list': /\d+ znodes/,
  'disk --masters': /^m3 /m,
  'node list': /^m3 /m,
  'node diff | m1 --peer m2': /m2/,
  'node exec --agents | -- true': nothing,
  'node drain --plan | 127.0.0.21': canStart,
  'node restart --agents --plan': canStart,
  'node maintain --agents --plan | --reboot always': canStart,
  'upgrade --plan | --script-url http://bootstrap.example/dcos_node_upgrade.sh': canStart,
  'run list': /finished/,
  'run show | RUN': /finished/,
  'run log | RUN': /backup/,
  'run report | RUN --html FOLDER/report.html': nothing,
  'support | --out FOLDER': /^Wrote /,
})

export const toRow = (command: string): string => command.replace(/ \|.*/, '')

export const commandRows: readonly string[] = Object.keys(listCommands(0)).map(toRow)
