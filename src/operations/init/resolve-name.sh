# Prints the IPv4 addresses of a name, or of the name of an IPv6 address. Then it prints the IPv6 addresses.
: "${name?}"
case $name in
  *:*) for alias in $(getent hosts -- "$name" | cut -d ' ' -f 2-); do getent ahostsv4 -- "$alias"; done; echo "$name" ;;
  *) getent ahostsv4 -- "$name" || getent ahostsv6 -- "$name" ;;
esac
