// Parses what scripts/sockets.sh prints: the TCP ports on which a host listens, and which of them belong to one process.

export interface ListeningSocket {
  readonly port: number
  /** The IP address in the kernel's hex, or undefined for all addresses. */
  readonly address: string | undefined
  readonly isOwn: boolean
  /** True if the kernel may have chosen the port, as it does for JMX. */
  readonly mayBeRandom: boolean
}

export function parseListeningSockets(scriptOut: string): readonly ListeningSocket[] {
  const serverSocketInodes = new Set([...scriptOut.matchAll(/^own (\d+)$/gm)].map(([, socketInode]) => socketInode))
  const [, minRandomPort, maxRandomPort] = /^random (\d+)\s+(\d+)/m.exec(scriptOut) ?? []
  return [...scriptOut.matchAll(/^listens (\w+):(\w+) (\d+)$/gm)].map(([, rawAddressHex = '', portHex = '', inode]) => {
    const port = Number.parseInt(portHex, 16)
    // Java binds an IPv4 address in its IPv6 form.
    const addressHex = rawAddressHex.replace(/^0{16}FFFF0000/, '')
    return {
      port,
      address: /^0+$/.test(addressHex) ? undefined : addressHex,
      isOwn: serverSocketInodes.has(inode),
      mayBeRandom: port >= Number(minRandomPort) && port <= Number(maxRandomPort),
    }
  })
}

/** The kernel prints each 32 bits of an address with the lowest byte first. */
export const isLoopback = ({ address = '' }: ListeningSocket): boolean => /^(\w{6}7F|0{24}01000000)$/.test(address)

export const isSameEndpoint = (socket: ListeningSocket, b: ListeningSocket): boolean =>
  socket.port === b.port && (socket.address === b.address || socket.address === undefined || b.address === undefined)
