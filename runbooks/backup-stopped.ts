// Takes a backup with one service at a time stopped on one master, like dcos-zk.

import type { Action, PlannedObject, StoppedService } from '../src/plan/actions.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { FactsOfMasters } from '../src/plan/facts/facts.ts'
import type { Acceptance, During, NodeName, Part, TimeLimit } from '../src/plan/types.ts'
import { gate, notes, stage, stages, step } from '../src/plan/words.ts'
import { type BackupOptions, backUp, backupObjects } from './backup.ts'
import { allServing, oneMesosLeader, othersAreWell, registrarRecovered, zookeeperQuorum } from './gates.ts'

export interface StoppedOptions extends BackupOptions {
  readonly patience: { readonly cluster: TimeLimit; readonly master: TimeLimit }
  readonly accepted: readonly Acceptance[]
}

export function backupStopped(facts: FactsOfMasters, options: StoppedOptions): DcosPlan {
  const { patience, accepted } = options
  const masters = facts.masters.map(({ name }) => name)
  const objects = backupObjects(facts, 'files').map(asStopped)
  const from = (what: PlannedObject['what']) => objects.find(object => object.what === what)?.from ?? ''
  const follower = from('zookeeper-files-stopped')
  const standby = from('replicated-logs-stopped')
  return {
    format: 1,
    runbook: 'backup',
    lock: 'changing',
    onFailure: 'end',
    cluster: facts.cluster,
    title: `Back up ${facts.cluster.name} to ${options.store}, stopping one service at a time`,
    notes: notes(
      `ZooKeeper on ${follower} and then the Mesos master on ${standby} are stopped for a few seconds, while their files are copied on the node itself and all other masters are healthy. Each node starts its service again after 5 min, even if dcosctl can't.`,
      masters.length === 1 && 'There is only one master: DC/OS is unavailable meanwhile. Running tasks keep running.',
    ),
    accepted,
    stages: stages(
      stage('preflight', 'Check that the store is writable', [
        gate(
          'store-writable',
          `${options.store} is writable`,
          { ask: 'store-writable', store: options.store },
          patience.cluster,
        ),
      ]),
      stage('zookeeper', `Stop ZooKeeper on ${follower} and copy its files`, [
        ...copied('zookeeper', follower, masters, patience.cluster),
        allServing(masters, patience.master),
        zookeeperQuorum(masters, patience.master),
      ]),
      stage('mesos', `Stop the Mesos master on ${standby} and copy its replicated logs`, [
        ...copied('mesos-master', standby, masters, patience.cluster),
        registrarRecovered('All masters have recovered their registrar log', masters, patience.master),
        oneMesosLeader(masters, patience.master),
      ]),
      stage(
        'backup',
        'Take the backup',
        backUp({ ...options, objects, absent: facts.holds.absent, way: 'stopped' }, patience.cluster),
      ),
    ),
  }
}

/**
 * Switches the object to the copy made while its service was stopped. Only that master has the copy, so there is no
 * fallback source.
 */
function asStopped(object: PlannedObject): PlannedObject {
  const { name, from } = object
  if (object.what === 'zookeeper-files') return { name, from, what: 'zookeeper-files-stopped' }
  if (object.what === 'replicated-logs') return { name, from, what: 'replicated-logs-stopped' }
  return object
}

const names: { readonly [S in StoppedService]: string } = { zookeeper: 'ZooKeeper', 'mesos-master': 'the Mesos master' }

function copied(
  service: StoppedService,
  node: NodeName,
  masters: readonly NodeName[],
  patience: TimeLimit,
): readonly Part<Action, Check>[] {
  const prefix = service === 'zookeeper' ? 'zookeeper' : 'mesos'
  const during: During<Action, Check> = {
    kind: 'during',
    id: `${prefix}/down`,
    title: `${names[service]} on ${node} is stopped`,
    open: step(`${prefix}/copy`, `Stop ${names[service]} on ${node}, copy its files, start it again`, {
      do: 'copy-stopped',
      node,
      service,
    }),
    parts: [],
    close: step(`${prefix}/start`, `Make sure that ${names[service]} runs on ${node}`, {
      do: 'start-again',
      node,
      service,
    }),
  }
  return [othersAreWell(node, masters, patience), during]
}
