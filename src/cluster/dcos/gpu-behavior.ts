// Reads Marathon's `--gpu_scheduling_behavior` on a master, because Marathon's API does not tell it.

import type { ScriptRunner } from './upgrade-script.ts'

/** With `restricted`, an app that wants no GPU does not start on an agent that has free ones. */
export type GpuBehavior = 'restricted' | 'unrestricted'

export const parseGpuBehavior = (text: string | undefined): GpuBehavior | undefined =>
  text === 'restricted' || text === 'unrestricted' ? text : undefined

/** The unit's files, in its order: the last setting wins (dcos/dcos packages/marathon/build). */
const environmentFiles: readonly string[] = [
  '/opt/mesosphere/etc/marathon',
  '/opt/mesosphere/etc/marathon-extras',
  '/var/lib/dcos/marathon/environment',
]

const printSettingsScript = 'grep -hs "^ *MARATHON_GPU_SCHEDULING_BEHAVIOR=" "$@"'

/** Returns `restricted` if no setting can be read. That is the default since DC/OS 1.13, and promises less room. */
export async function fetchGpuBehavior(master: ScriptRunner): Promise<GpuBehavior> {
  const { stdout } = await master.run(printSettingsScript, {
    purpose: "reading Marathon's setting for GPUs",
    runAs: 'login',
    args: environmentFiles,
    timeoutMs: 20_000,
  })
  const lastValue = /=\W*(\w*)\W*$/.exec(stdout)?.[1]
  return parseGpuBehavior(lastValue) ?? 'restricted'
}
