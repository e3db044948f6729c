// Tells in a script whether a TCP port is open, without ss or netstat.

/** Defines the shell function `isListening PORT`. 0A is the kernel's state LISTEN. */
export const isListeningShellFunction =
  'isListening() { grep -qs ":$(printf %04X "$1") 0*:0000 0A" /proc/net/tcp /proc/net/tcp6; }'
