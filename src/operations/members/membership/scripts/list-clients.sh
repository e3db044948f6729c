# Prints the address of each connection to the ports in the arguments, in the kernel's hex. 01 is ESTABLISHED.
for port; do
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v port=":$(printf %04X "$port")$" '$4 == "01" && $2 ~ port { sub(/:.*/, "", $3); print $3 }'
done
