// Words for what a backup leaves out on purpose. Manifests keep them, so they never change.

/** How a reason begins if nothing is missing. */
export const hasNone = 'this cluster has none'
export const noBootstrapHost = 'the cluster file names no bootstrap host'
export const genconfServe = 'bootstrap genconf/serve'
