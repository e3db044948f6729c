// The commands that the README calls safe for production leave the cluster as it was.
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { page } from '../../repo/manual/pages.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { appsOf, changingCallsOfExhibitor, leadersOf, onNode } from '../helpers/lab-cluster.ts'
import { operatorOf, untilWell } from '../helpers/operator.ts'

const [, section = ''] = /^## Safe to run today$(.*?)^## /ms.exec(page('README.md').text) ?? []
const promised = [...section.matchAll(/^bin\/dcosctl (.*?) *(?:#.*)?$/gm)].map(([, line = '']) => line)

/** What looking costs: logs, the records of logins and sudo, and sessions in ZooKeeper's log. */
const records =
  /^file \/(var\/log\/|run\/(log|sudo|systemd\/(journal|propagate|sessions|users))\/|run\/(utmp|motd\.dynamic)|var\/lib\/dcos\/exhibitor\/zookeeper\/transactions\/version-2\/log\.)/

/** A file's ctime also changes with its content, owner and links. */
const hostScript = `find / /run /tmp /dev/shm -xdev -type d -printf 'file %p/ %m %U\\n' -o -printf 'file %p %C@\\n'
ps -eo pid=,sid=,args= | awk -v own="$(ps -o sid= $$)" '$2 != own + 0 { print "process", $0 }'
systemctl list-units --type=service,timer,mount,socket --plain --no-legend | awk '{ print "unit", $1, $3, $4 }'`

/** Everything about the cluster, a line for each thing. */
async function stateOf(lab: Lab): Promise<ReadonlySet<string>> {
  const lines: string[] = []
  const add = (source: string, text: string) => {
    for (const line of text.split('\n')) if (!records.test(line)) lines.push(`${source} ${line}`)
  }
  const { mesos = '' } = await leadersOf(lab)
  const { address } = lab.node(mesos)
  add('znode', await onNode(lab, mesos, `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/znodes.ts ${address}:2181`))
  const tasksAndSettings = '.flags, (.slaves[] | {id, active, deactivated}), (.frameworks[].tasks[] | {id, state})'
  add('mesos', await onNode(lab, mesos, `curl -fsS http://${address}:5050/state | jq -c '${tasksAndSettings}'`))
  add('apps', JSON.stringify(await appsOf(lab)))
  add('exhibitor', await changingCallsOfExhibitor(lab))
  for (const { name } of lab.description.nodes) add(name, await onNode(lab, name, hostScript, 120))
  return new Set(lines)
}

const differences = (a: ReadonlySet<string>, b: ReadonlySet<string>): readonly string[] =>
  [...a, ...b].filter(line => a.has(line) !== b.has(line))

/** systemd keeps a user's manager for ten seconds after the last logout, and timedated for thirty after a question. */
async function stateAfterLogouts(lab: Lab): Promise<ReadonlySet<string>> {
  for (const { name } of lab.description.nodes)
    await until(
      `nobody is logged in to ${name}`,
      90,
      async () =>
        (
          await onNode(lab, name, 'ls /run/user; ls /run/systemd/units /tmp /var/tmp | grep timedated || true')
        ).trim() === '',
      1000,
    )
  return stateOf(lab)
}

test(
  'no znode, file, process, unit, task or setting differs afterwards',
  unless(labUnavailable({ s3: false })),
  async () => {
    const folder = scratch()
    const lab = await labUp({ dir: join(folder, 'lab'), masters: 3, agents: 1, s3: false })
    onTestFinished(() => lab.down())
    const operator = operatorOf(lab)
    onTestFinished(() => operator.close())
    await lab.fault('leftovers', 'a1')
    // DC/OS runs its own checks every minute.
    for (const { name } of lab.description.nodes) await onNode(lab, name, `systemctl stop '*.timer'`)
    await untilWell(operator, 180)
    // Marathon may still be starting tasks, which would count as a change.
    const allTasksRun = async () =>
      (await appsOf(lab)).every(
        ({ instances, tasks }) => tasks.filter(({ state }) => state === 'TASK_RUNNING').length === instances,
      )
    await until('all tasks run', 180, allTasksRun, 500)
    const { user, identityFile, knownHostsFile } = lab.description.ssh
    const init = `init --master ${user}@${lab.node('m1').address} --ssh-key ${identityFile} --known-hosts ${knownHostsFile} --config found.yaml --store backups --new-age-key age.key`
    // The first login and the first check must count too, so nothing of dcosctl may be there yet.
    const before = await stateAfterLogouts(lab)
    expect([...before].filter(line => /^znode .*"\/dcosctl|^\w+ file \S*dcosctl(?!-lab)/.test(line))).toEqual([])
    expect(promised).toContain('check --all')

    for (const line of [init, ...promised]) {
      const { exit, stderr } = await operator.dcosctl(line.split(' '), {
        timeout: 200,
      })
      expect([0, 3], `${line}: ${stderr}`).toContain(exit)
    }

    expect(differences(before, await stateAfterLogouts(lab))).toEqual([])

    // The comparison does notice a command that changes something.
    await operator.dcosctl(['node', 'restart', 'a1', '--reason', 'a test', '--confirm', 'lab'])
    const changed = differences(before, await stateOf(lab)).join('\n')
    for (const trace of [/^znode .*"\/dcosctl/m, /^a1 file \/var\/lib\/dcosctl/m, /^a1 process .*mesos/m])
      expect(changed).toMatch(trace)
  },
)
