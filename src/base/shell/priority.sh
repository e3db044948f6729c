# Library: for work that runs beside a live server.

# Leaves this shell and its children a quarter of a processor that another process wants, and the last turn at the disk.
# The lowest priority and the idle class would starve them on a busy host.
lowerPriority() {
  # A child asks for this shell's pid, since systemd makes one dollar sign of two in a unit's command.
  sh -c 'renice -n 5 -p "$PPID"; ionice -c 2 -n 7 -p "$PPID"' >/dev/null 2>&1 || :
}
