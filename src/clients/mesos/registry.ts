// Reads the Mesos registry, live or from a backup.
import { mesosRegistrySchema, type RegistrySummary, toRegistrySummary } from '../../formats/replicated-log/registry.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

/** The URL path of the Mesos registry. A master that is not the leader answers it with `{}`. */
const registryPath = '/registrar(1)/registry'

/**
 * Summarizes the JSON of a Mesos registry.
 * @throws ZodError if it is not a registry
 */
export const parseRegistry = (body: unknown): RegistrySummary => toRegistrySummary(mesosRegistrySchema.parse(body))

/**
 * Fetches and summarizes the leading master's registry.
 * @throws UnexpectedResponseError
 */
export const fetchRegistry = async (master: HttpService): Promise<RegistrySummary> =>
  toRegistrySummary(await fetchLargeServiceJson(master, registryPath, mesosRegistrySchema))
