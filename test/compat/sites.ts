/** The control hosts that `releases/` keeps of a release, each as `SITE.tar.zst`. Before 0.4.0 there is only `host`. */
export const sites = ['host', 'maintenance', 'ensemble'] as const
export type Site = (typeof sites)[number]
