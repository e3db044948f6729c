// Chooses names for nodes that the cluster file does not name.

/** Matches the names that the cluster file accepts. */
export const nodeNamePattern = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i

export const isIpv4Address = (text: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(text)

export interface NodeToName {
  readonly address: string
  /** The host name that the node reports. */
  readonly hostname: string
}

/**
 * Returns a unique name for each address. A node keeps its host name if no other node has it and the cluster file
 * accepts it; otherwise its address is its name.
 */
export function assignNodeNames(
  nodesToName: readonly NodeToName[],
  reservedNames: readonly string[],
): ReadonlyMap<string, string> {
  const hostnameUses = new Map<string, number>()
  for (const { hostname } of nodesToName) hostnameUses.set(hostname, (hostnameUses.get(hostname) ?? 0) + 1)
  const isNameUsable = (name: string) =>
    hostnameUses.get(name) === 1 && nodeNamePattern.test(name) && !isIpv4Address(name) && !reservedNames.includes(name)
  return new Map(nodesToName.map(({ address, hostname }) => [address, isNameUsable(hostname) ? hostname : address]))
}
