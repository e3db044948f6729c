// Texts for the things that a backup leaves out on purpose. Manifests store them, so they must never change.

/** The start of the reason for a component that the cluster does not have, so that the backup misses nothing. */
export const componentNotInstalledReason = 'this cluster has none'
export const noBootstrapHostReason = 'the cluster file names no bootstrap host'
export const genconfServeLabel = 'bootstrap genconf/serve'
