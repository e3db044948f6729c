/** The control hosts that `releases/` keeps of a release, each as `SITE.tar.zst`. Earlier releases have fewer. */
export const sites = [
  'host',
  'maintenance',
  'ensemble',
  'rollout',
  'connect',
  'recovery',
  'members',
  'patching',
  'tasks',
  'moves',
] as const
export type Site = (typeof sites)[number]
