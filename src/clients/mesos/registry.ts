// Reads the Mesos registry, live or from a backup.
import { mesosRegistrySchema, type RegistrySummary, toRegistrySummary } from '../../formats/replicated-log/registry.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

/** A master that is not the leader answers this path with `{}`. */
const registryPath = '/registrar(1)/registry'

/** @throws ZodError if it is not a registry */
export const parseRegistry = (body: unknown): RegistrySummary => toRegistrySummary(mesosRegistrySchema.parse(body))

/** @throws UnexpectedResponseError */
export const fetchRegistry = async (master: HttpService): Promise<RegistrySummary> =>
  toRegistrySummary(await fetchLargeServiceJson(master, registryPath, mesosRegistrySchema))
