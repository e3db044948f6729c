// Asks Exhibitor about ZooKeeper. Beware: some of its GETs (`/cluster/restart`) change state.

import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'
import { fetchServiceJson, type HttpService, parseJsonResponse } from '../../clients/http/service.ts'
import { nodeNameSchema } from '../../plan/values.ts'

export const exhibitorEndpoint = { ports: [8181], label: 'Exhibitor' } as const

export const exhibitorTlsFolder = '/var/lib/dcos/exhibitor-tls-artifacts'

/** Exhibitor uses TLS if all of these files exist (dcos/dcos start_exhibitor.py). */
export const exhibitorKeyStores = ['truststore.jks', 'clientstore.jks', 'serverstore.jks'] as const

const serverStatusSchema = z.object({
  hostname: nodeNameSchema,
  code: z.number(),
  description: z.string(),
  isLeader: z.boolean(),
})
export type ExhibitorServerStatus = z.output<typeof serverStatusSchema>

/**
 * Returns the status of each server. `isLeader` marks the ZooKeeper leader, and code 3 means "serving" (dcos/exhibitor
 * ClusterResource.java).
 */
export const fetchExhibitorStatus = (exhibitor: HttpService): Promise<ExhibitorServerStatus[]> =>
  fetchServiceJson(exhibitor, '/exhibitor/v1/cluster/status', z.array(serverStatusSchema))

export const exhibitorServingCode = 3

const configStateSchema = z.object({ config: z.object({ rollInProgress: z.boolean() }) })

/**
 * Returns true during a rolling configuration change, in which Exhibitor restarts one ZooKeeper after another. Returns
 * undefined if exhibitor_admin_password is set: only the status is then readable without it (recorded in
 * test/fixtures/exhibitor).
 */
export async function isExhibitorRollInProgress(exhibitorService: HttpService): Promise<boolean | undefined> {
  const configStatePath = '/exhibitor/v1/config/get-state'
  const configStateResponse = await exhibitorService.request({ path: configStatePath })
  return configStateResponse.status === 401
    ? undefined
    : parseJsonResponse(exhibitorService, configStatePath, configStateResponse, configStateSchema).config.rollInProgress
}

export const exhibitorTlsRequestScript = readScript(import.meta, 'scripts/exhibitor-tls-request.sh')

/** The exit code of `exhibitorTlsRequestScript` if the master has no client certificate. */
export const noClientCertificateExitCode = 90
