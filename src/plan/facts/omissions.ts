// Texts for the things that a backup leaves out on purpose. Manifests store them, so they must never change.

/** The start of the reason for a component that the cluster does not have, so that the backup misses nothing. */
export const hasNone = 'this cluster has none'
export const noBootstrapHost = 'the cluster file names no bootstrap host'
export const genconfServe = 'bootstrap genconf/serve'
