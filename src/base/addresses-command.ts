// A shell command that lists the IP addresses of a host.

/**
 * A shell command that prints the host's IP addresses on one line, without loopback and link-local ones. CoreOS has the
 * `hostname` of net-tools, which lacks `-I`; CentOS 7 keeps `ip` outside a login's PATH.
 */
export const listIpAddressesCommand = `{ hostname -I ||
  PATH=$PATH:/usr/sbin:/sbin ip -o addr show scope global | awk '{ sub("/.*", "", $4); printf "%s ", $4 }'; } 2>/dev/null`
