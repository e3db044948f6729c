// Faults that were rebuilt after public reports of outages.

export interface Outage {
  readonly name: string
  /** `marathon` stands for the master whose Marathon leads. */
  readonly on: readonly string[]
  readonly plant: string
  /** The unit whose restart makes the fault strike. */
  readonly unit?: string
  readonly repair: string
  /** What the first 15 lines of `status` must say, without their line breaks. */
  readonly says: RegExp
}

const masters = ['m1', 'm2', 'm3']
const zookeeper = '/var/lib/dcos/exhibitor/zookeeper'
const closeAgentPort = 'INPUT ! -i lo -p tcp --dport 5051 -j REJECT --reject-with tcp-reset'
const cutMarathon = 'OUTPUT -p tcp --dport 5050 -m owner --uid-owner dcos_marathon -j REJECT --reject-with tcp-reset'
const maintain = `post() { curl -fsSL -H 'Content-Type: application/json' -d "$2" "http://$(/opt/mesosphere/bin/detect_ip):5050/$1"; }
  a2='[{"hostname":"10.77.0.22","ip":"10.77.0.22"}]'`
const dnsDropIns = '/etc/systemd/system/dcos-net.service.d'
const oldExecutor =
  'for each in /var/lib/mesos/slave/meta/slaves/latest/frameworks/*; do old=$each/executors/old-job.1; done'

/** Starts a program that takes the port as soon as it is free, once the path `after` exists. */
export const waitForMarathonsPort = (after = '/') => `systemd-run -q --collect --unit log-shipper /opt/lab/bin/node -e '
  const server = http.createServer((_, answer) => answer.writeHead(404).end())
  const listen = () => server.listen(8080, "0.0.0.0")
  const begin = () => (fs.existsSync("${after}") ? listen() : setTimeout(begin, 20))
  server.on("error", () => setTimeout(listen, 20))
  begin()'; sleep 2`

/** These lie dormant until their service restarts, as it does in an upgrade. */
export const dormantOutages: readonly [Outage, Outage, Outage] = [
  {
    name: "ZooKeeper's files belong to root",
    on: ['m1'],
    plant: `chown -R root: ${zookeeper}/*/version-2`,
    unit: 'dcos-exhibitor',
    repair: `chown -R dcos_exhibitor: ${zookeeper}`,
    says: /ZooKeeper on m1 can't use its files: some belong to root/,
  },
  {
    name: "another program waits for Marathon's port",
    on: ['m2'],
    plant: waitForMarathonsPort(),
    unit: 'dcos-marathon',
    repair: 'systemctl stop log-shipper',
    says: /Marathon on m2 can't start: process \d+ .* has its port 8080/,
  },
  {
    name: "a link in an agent's state leads nowhere",
    on: ['a1'],
    plant: `${oldExecutor}; mkdir -p $old/runs; ln -s $old/runs/11111111-2222-4333-8444-555555555555 $old/runs/latest`,
    unit: 'dcos-mesos-slave',
    repair: `${oldExecutor}; rm -r $old`,
    says: /The Mesos agent on a1 .*\(exit 1.*Failed to find latest run of executor 'old-job.1'/,
  },
]

export const outages: readonly Outage[] = [
  {
    name: "ZooKeeper's epoch file is behind its data",
    on: ['m1'],
    plant: `systemctl stop dcos-exhibitor; cd ${zookeeper}/snapshot/version-2; cp currentEpoch /root; printf 0 >currentEpoch`,
    unit: 'dcos-exhibitor',
    repair: `cat /root/currentEpoch >${zookeeper}/snapshot/version-2/currentEpoch; systemctl restart dcos-exhibitor`,
    says: /ZooKeeper on m1 can't read its files.*epoch/,
  },
  {
    name: "an agent's file of modules has a typo",
    on: ['a2'],
    plant: `echo '{"libraries": [{"file": "/a.so" "modules": []}]}' >/etc/net-modules.json
      echo MESOS_MODULES=file:///etc/net-modules.json >>/var/lib/dcos/mesos-slave-common`,
    unit: 'dcos-mesos-slave',
    repair: 'sed -i /^MESOS_MODULES=/d /var/lib/dcos/mesos-slave-common',
    says: /The Mesos agent on a2 .*Failed to load flag 'modules'.* MESOS_MODULES of dcos-mesos-slave: set/,
  },
  {
    name: "a firewall closes an agent's port",
    on: ['a2'],
    plant: `iptables -I ${closeAgentPort}`,
    unit: 'dcos-mesos-slave',
    repair: `iptables -D ${closeAgentPort}`,
    says: /a2.*: iptables -A INPUT .*--dport 5051 -j REJECT.* remove it: dcosctl node exec a2 --sudo -- iptables -D INPUT/,
  },
  {
    name: 'a firewall keeps Marathon from Mesos',
    on: masters,
    plant: `iptables -I ${cutMarathon}`,
    repair: `iptables -D ${cutMarathon}`,
    says: /Marathon on m\d is not connected to Mesos.* iptables -A OUTPUT .*--dport 5050/,
  },
  {
    name: 'Marathon has no file descriptors left',
    on: ['marathon'],
    plant:
      'runuser -u dcos_marathon -- prlimit --nofile=16:16 --pid "$(systemctl show -p MainPID --value dcos-marathon)"',
    repair: 'systemctl restart --no-block dcos-marathon',
    says: /Marathon on m\d .*file descriptors of marathon: used up/,
  },
  {
    name: "Mesos' quorum is higher than the number of masters",
    on: masters,
    plant: 'mkdir -p /etc/mesosphere/mesos; echo MESOS_QUORUM=5 >>/etc/mesosphere/mesos/master.env',
    unit: 'dcos-mesos-master',
    repair: 'sed -i /^MESOS_QUORUM=/d /etc/mesosphere/mesos/master.env; systemctl restart --no-block dcos-mesos-master',
    says: /The Mesos master on m.*MESOS_QUORUM of dcos-mesos-master: 5, was 2/,
  },
  {
    name: "DC/OS' DNS lacks a file",
    on: ['m2'],
    plant: `mkdir -p ${dnsDropIns}; printf '[Service]\\nExecStart=\\nExecStart=/bin/ls /no/such.config\\n' >${dnsDropIns}/x.conf
      systemctl daemon-reload`,
    unit: 'dcos-net',
    repair: `rm ${dnsDropIns}/x.conf; systemctl daemon-reload; systemctl restart dcos-net`,
    says: /dcos-net on m2 fails each time it starts \(exit 2.*no\/such.config/,
  },
]

/** Somebody has asked for this state, so it is no cause. `status` shows it among the agents. */
export const maintenanceOfAgent = {
  begin: `${maintain}
    post maintenance/schedule '{"windows":[{"machine_ids":'"$a2"',"unavailability":{"start":{"nanoseconds":1}}}]}'
    post machine/down "$a2"`,
  end: `${maintain}; post machine/up "$a2"`,
}

const detectIp = '/opt/mesosphere/bin/detect_ip'
const agentDropIns = '/etc/systemd/system/dcos-mesos-slave.service.d'

/** These are not tried beside a paused upgrade. */
export const laterOutages: readonly Outage[] = [
  {
    name: 'ZooKeeper has lost its server lines',
    on: ['m3'],
    plant: "sed -i '/^server[.]/d' /var/lib/dcos/exhibitor/conf/zoo.cfg; kill $(cat /var/lib/dcos/exhibitor/zk.pid)",
    repair: `systemctl stop dcos-exhibitor; rm -r ${zookeeper}/*/version-2; systemctl start dcos-exhibitor
      systemctl restart --no-block dcos-mesos-master dcos-marathon dcos-metronome`,
    says: /ZooKeeper on m3 runs standalone.*server.1 in zoo.cfg/,
  },
  {
    name: 'detect_ip prints nothing',
    on: ['m2'],
    plant: `cp ${detectIp} /root/; echo '#!/bin/sh' >${detectIp}`,
    unit: 'dcos-mesos-master',
    repair: `cat /root/detect_ip >${detectIp}`,
    says: /output of detect_ip: nothing, was its address/,
  },
  {
    name: 'a mount that an agent needs fails',
    on: ['a2'],
    plant: `printf '[Mount]\\nWhat=/no/such.img\\nWhere=/data\\n' >/etc/systemd/system/data.mount
      mkdir -p ${agentDropIns}; printf '[Unit]\\nRequiresMountsFor=/data\\n' >${agentDropIns}/x.conf
      systemctl stop dcos-mesos-slave; systemctl daemon-reload`,
    unit: 'dcos-mesos-slave',
    repair: `rm /etc/systemd/system/data.mount ${agentDropIns}/x.conf
      systemctl daemon-reload; systemctl reset-failed; systemctl start dcos-mesos-slave`,
    says: /The Mesos agent on a2 .*a unit that it needs has failed.*data.mount has failed/,
  },
]
