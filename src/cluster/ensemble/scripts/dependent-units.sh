# Library: for units that depend on ZooKeeper's, such as Kafka's.

# listDependentUnits UNIT PROPERTY...: prints the running units that those properties name, except the ones that start
# with the unit.
listDependentUnits() {
  of=$1
  shift
  startsToo=" $({ systemctl show -p Wants "$of"; systemctl show -p Requires "$of"; } | tr '=\n' '  ')"
  for dependent in $(for property; do systemctl show -p "$property" "$of"; done | cut -d= -f2); do
    case $startsToo in *" $dependent "*) continue ;; esac
    case $(systemctl show -p ActiveState "$dependent") in *=inactive | *=failed) ;; *) echo "$dependent" ;; esac
  done
}
