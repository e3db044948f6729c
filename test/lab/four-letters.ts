/** Returns bash that asks a ZooKeeper server from a node, also from one with the profile `coreos`. */
export const fourLetterScript = (address: string, port: number, word: string): string =>
  `if exec 3<>/dev/tcp/${address}/${port}; then printf ${word} >&3; cat <&3; elif grep -qs ID=coreos /etc/os-release; then printf ${word} | ncat ${address} ${port}; fi`
