// The directory in which dcosctl keeps its own files on a node.

/** The directory for dcosctl's own files on a node. Only root can write there. */
export const dcosctlDataDirOnNode = '/var/lib/dcosctl'
