# Library: limits the time of a program that may start others.

# timeoutGroup -k GRACE | -s KILL, SECONDS PROGRAM...: as timeout(1) of GNU, whose KILL goes to the whole process group
# and gives 137. That of uutils kills only its own child. Both lead the group.
timeoutGroup() {
  { group=$(exec /bin/sh -c 'echo $$; exec timeout "$@" >&6 6>&-' sh "$@"); } 6>&1 && return
  code=$?
  case $code$1 in 137* | 124-s) kill -s KILL -- "-$group" 2>/dev/null || :; return 137 ;; esac
  return $code
}
