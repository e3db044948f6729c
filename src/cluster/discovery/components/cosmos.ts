// Asks Cosmos, the package manager of DC/OS. Read-only. Source: dcos/cosmos, handler/.

import { z } from 'zod'
import { type DcosctlError, errorMessage, refusedError } from '../../../base/errors.ts'
import type { Secret } from '../../../base/secret.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { type HttpService, parseJsonResponse, tryParseJson } from '../../../clients/http/service.ts'
import { type AppDefinition, appDefinitionSchema } from '../../../clients/marathon/groups.ts'
import { versionSchema } from '../../../plan/values.ts'
import { type ClusterContext, createNodeServiceHttpClient, listMasterNames } from '../../context/cluster-context.ts'
import { queryNodesUntilOneAnswers } from '../first-that-answers.ts'

/**
 * Returns a client for whichever master's Cosmos answers first. Use it only for reads, since several may get the same
 * request.
 */
export const createCosmosClient = (ctx: ClusterContext): HttpService => ({
  label: 'Cosmos',
  request: httpRequest =>
    queryNodesUntilOneAnswers(listMasterNames(ctx), masterName =>
      createNodeServiceHttpClient(ctx, masterName, 'cosmos').request(httpRequest),
    ).catch(error => {
      throw refusedError(`Cosmos can't be asked: ${errorMessage(error)}.`, suggest`see what is wrong:  dcosctl check`)
    }),
})

const releaseSchema = z.object({
  name: z.string(),
  version: z.string(),
  /** The versions that can be upgraded to this one. `*` stands for every version, also for newer ones. */
  upgradesFrom: z.array(z.string()).default([]),
  downgradesTo: z.array(z.string()).default([]),
  minDcosReleaseVersion: versionSchema.optional(),
  /** The JSON Schema of the package's options. */
  config: z.unknown().optional(),
  /** Another package that installs and upgrades this one. */
  manager: z.object({ packageName: z.string() }).optional(),
})
/** One version of a package. */
export type PackageRelease = z.output<typeof releaseSchema>

/** Returns the versions that the service can upgrade to. They may include the installed version and older ones. */
export async function fetchPackageUpgradeTargets(cosmos: HttpService, appId: string): Promise<readonly string[]> {
  const responseSchema = z.object({ upgradesTo: z.array(z.string()) })
  return (await call(cosmos, 'service/describe', JSON.stringify({ appId }), responseSchema)).upgradesTo
}

/** Returns each version of the package with its release number, which counts up within a repository. */
export async function fetchPackageVersions(
  cosmos: HttpService,
  packageName: string,
): Promise<ReadonlyMap<string, number>> {
  const requestBody = JSON.stringify({ packageName, includePackageVersions: true })
  const responseSchema = z.object({ results: z.record(z.string(), z.string()) })
  const { results: releases } = await call(cosmos, 'package/list-versions', requestBody, responseSchema)
  return new Map(Object.entries(releases).map(([version, releaseNumberText]) => [version, Number(releaseNumberText)]))
}

export async function fetchPackageRelease(
  cosmos: HttpService,
  packageName: string,
  packageVersion: string,
): Promise<PackageRelease> {
  const requestBody = JSON.stringify({ packageName, packageVersion })
  return (await call(cosmos, 'package/describe', requestBody, z.object({ package: releaseSchema }), 3)).package
}

/**
 * Returns the Marathon app that Cosmos renders for these options. `optionsJson` is a JSON object kept as text, because
 * parsing would round 64-bit numbers.
 */
export async function renderPackageApp(
  cosmos: HttpService,
  appId: string,
  { name: packageName, version: packageVersion }: Pick<PackageRelease, 'name' | 'version'>,
  optionsJson: Secret,
): Promise<AppDefinition> {
  const body = `{"options":${optionsJson.reveal()},${JSON.stringify({ packageName, packageVersion, appId }).slice(1)}`
  return (await call(cosmos, 'package/render', body, z.object({ marathonJson: appDefinitionSchema }))).marathonJson
}

/**
 * Posts a request to a Cosmos endpoint, and parses the response.
 * @throws DcosctlError REFUSED with Cosmos' reason, UnexpectedResponseError
 */
async function call<T>(
  cosmos: HttpService,
  endpointName: string,
  requestJson: string,
  responseSchema: z.ZodType<T>,
  responseMediaVersion = 1,
): Promise<T> {
  const path = `/${endpointName}`
  const mediaTypePrefix = `application/vnd.dcos.${endpointName.replace('/', '.')}`
  const headers = {
    'content-type': `${mediaTypePrefix}-request+json;charset=utf-8;version=v1`,
    accept: `${mediaTypePrefix}-response+json;charset=utf-8;version=v${responseMediaVersion}`,
  }
  // Allow a long timeout: Cosmos may download all its repositories first.
  const response = await cosmos.request({ method: 'POST', path, headers, body: requestJson, isLarge: true })
  if ([200, 401, 403].includes(response.status)) return parseJsonResponse(cosmos, path, response, responseSchema)
  throw cosmosError(
    failureSchema.parse(tryParseJson(response.body.toString())),
    `Cosmos answered ${path} with ${response.status}`,
  )
}

const names = z.array(z.string()).default([])
const mismatchSchema = z.object({
  instance: z.object({ pointer: z.string() }),
  keyword: z.string(),
  missing: names,
  unwanted: names,
})
/**
 * The ways in which options violate a package's schema. Drops warnings, which Cosmos' validator gives about keywords in
 * the schema itself.
 */
const mismatchesSchema = z
  .array(z.looseObject({ level: z.string().optional() }))
  .transform(rawMismatches =>
    rawMismatches.filter(({ level }) => level !== 'warning').map(entry => mismatchSchema.safeParse(entry).data),
  )
  .transform(parsedMismatches => parsedMismatches.filter(mismatch => mismatch !== undefined))
const repository = z.object({ name: z.string() }).optional()
const failureSchema = z
  .object({
    type: z.string(),
    data: z.object({ repository, packageRepository: repository, errors: mismatchesSchema.optional() }).catch({}),
  })
  .catch({ type: 'no reason', data: {} })

/**
 * Turns a Cosmos failure into an error for the operator. Leaves out Cosmos' own messages, because they quote options
 * and URLs with passwords.
 */
function cosmosError({ type, data }: z.output<typeof failureSchema>, httpStatusMessage: string): DcosctlError {
  const brokenRepo = data.repository ?? data.packageRepository
  if (brokenRepo)
    return refusedError(
      `Cosmos can't read the repository ${brokenRepo.name}, and so uses none at all.`,
      suggest`if it is gone for good:  dcos package repo remove ${brokenRepo.name}`,
    )
  if (type === 'PackageNotFound' || type === 'VersionNotFound')
    return refusedError(
      `No repository of the cluster has this ${type === 'PackageNotFound' ? 'package' : 'version'}.`,
      suggest`add one that does:  dcos package repo add NAME URL`,
    )
  if (!data.errors?.length) return refusedError(`${httpStatusMessage} (${type}).`)
  const optionViolationTexts = data.errors.map(
    ({ instance, keyword, missing, unwanted }) =>
      `${instance.pointer || '/'} (${[keyword, ...missing, ...unwanted].join(' ')})`,
  )
  return refusedError(
    `The options don't fit this version of the package: ${formatShortList(optionViolationTexts)}.`,
    suggest`write all your options into a JSON file, and add:  --options FILE`,
  )
}
