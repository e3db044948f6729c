# Prints `alone` if a leader listens on its quorum port, and nobody is connected to it. 01 is the state ESTABLISHED.
: "${port?}"
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port=":$(printf %04X "$port")\$" '
  $2 ~ port { seen[$4] = 1 }
  END { if (("0A" in seen) && !("01" in seen)) print "alone" }'
