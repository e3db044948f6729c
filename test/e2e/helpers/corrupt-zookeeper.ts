// Breaks ZooKeeper on one master, as a bad disk would.
export const zookeeperData = '/var/lib/dcos/exhibitor/zookeeper'

/** Snapshots and logs become noise; the server then ends each time it is started. */
export const corruptZookeeper = `
  systemctl stop dcos-exhibitor
  cd ${zookeeperData}
  for file in snapshot/version-2/snapshot.* transactions/version-2/log.*; do
    [ ! -e "$file" ] || head -c 4000 /dev/urandom | dd of="$file" conv=notrunc 2>/dev/null
  done
  began=$(date +%s)
  systemctl start --no-block dcos-exhibitor
  until journalctl -u dcos-exhibitor --since "@$began" | grep -q 'Unable to load database'; do sleep 1; done`
