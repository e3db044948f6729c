// Tests whether an IP address lies in a subnet.
import { BlockList, isIP } from 'node:net'

/** Returns undefined if `cidr` is no subnet of the address's family. Without a prefix length, it is one address. */
export function isInSubnet(address: string, cidr: string | null | undefined): boolean | undefined {
  const [family, addressBits] = isIP(address) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const)
  const [, network = '', prefixLength = addressBits] = /^([\da-f.:]+)(?:\/(\d+))?$/.exec(cidr ?? '') ?? []
  if (!isIP(network) || isIP(network) !== isIP(address) || Number(prefixLength) > addressBits) return undefined
  const subnet = new BlockList()
  subnet.addSubnet(network, Number(prefixLength), family)
  return subnet.check(address, family)
}
