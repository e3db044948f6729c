// Reads the Mesos registry, live or from a backup.
import { type RegistrySummary, registry, summaryOf } from '../../formats/replicated-log/registry.ts'
import { askBigJson, type Service } from '../http/service.ts'

/** A master that is not the leader answers this path with `{}`. */
const registryPath = '/registrar(1)/registry'

/** @throws ZodError if it is not a registry */
export const parseRegistry = (body: unknown): RegistrySummary => summaryOf(registry.parse(body))

/** @throws UnexpectedAnswer */
export const registryOf = async (master: Service): Promise<RegistrySummary> =>
  summaryOf(await askBigJson(master, registryPath, registry))
