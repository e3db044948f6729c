// What the simulated Cosmos answers, after dcos/cosmos: RequestValidators, handler/, PackageDefinitionRenderer.
import { gunzipSync, gzipSync } from 'node:zlib'
import { labPackages, type Package } from './cosmos-packages.ts'
import { type Answer, empty, type Request } from './http.ts'
import { isObject, type Json, type JsonObject, objectAt, parseJson, textAt } from './json.ts'

class CosmosError extends Error {
  readonly body: JsonObject
  constructor(type: string, message: string, data?: JsonObject) {
    super(message)
    this.body = { type, message, ...(data && { data }) }
  }
}

/** Cosmos asks a package's own manager through Admin Router, with the caller's token. */
class NeedsLogin extends Error {}

const mediaType = (name: string, version = 1) => `application/vnd.dcos.${name}+json;charset=utf-8;version=v${version}`
const encode = (value: Json): string => Buffer.from(JSON.stringify(value)).toString('base64')
const decode = (label: string): Json => parseJson(Buffer.from(label, 'base64').toString())
const matches = (versions: readonly string[] | undefined, version: string) =>
  versions?.some(each => each === '*' || each === version)

export class SimulatedCosmos {
  packages = labPackages
  /** A repository that can't be reached. */
  lost: { readonly name: string; readonly uri: string } | undefined
  readonly #askMarathon: (path: string) => Promise<Json>

  constructor(askMarathon: (path: string) => Promise<Json>) {
    this.#askMarathon = askMarathon
  }

  readonly #endpoints: Readonly<Record<string, (body: Json) => Json | Promise<Json>>> = {
    '/service/describe': body => this.#describeService(required(body, 'appId')),
    '/package/describe': body => ({ package: this.#find(body) }),
    '/package/render': body => ({ marathonJson: this.render(body) }),
    '/package/list-versions': body => {
      required(body, 'includePackageVersions')
      return { results: Object.fromEntries(this.#named(body).map(each => [each.version, String(each.releaseVersion)])) }
    },
  }

  async answer({ method, path, headers, body }: Omit<Request, 'query'>): Promise<Answer> {
    const endpoint = this.#endpoints[path]
    if (!endpoint || method !== 'POST') return empty(404)
    const name = path.slice(1).replace('/', '.')
    const produces = mediaType(`${name}-response`, path === '/package/describe' ? 3 : 1)
    const reply = (status: number, type: string, value: Json): Answer => ({
      status,
      headers: { 'Content-Type': type, Server: 'Cosmos (simulated)' },
      body: JSON.stringify(value),
    })
    try {
      checkHeaders(headers, mediaType(`${name}-request`), produces)
      return reply(200, produces, await endpoint(parseJson(await body())))
    } catch (error) {
      if (error instanceof NeedsLogin) return empty(401)
      const known = error instanceof SyntaxError ? notParsed(error.message) : error
      if (known instanceof CosmosError) return reply(400, mediaType('package.error'), known.body)
      return reply(500, mediaType('package.error'), { type: 'unhandled_exception', message: String(error) })
    }
  }

  /** Also what `dcos package install` gives to Marathon. Of Mustache, only variables. */
  render(request: Json): JsonObject {
    const [release, options] = [this.#find(request), objectAt(request, 'options')]
    const resolved = withDefaults(release.config, options)
    const errors = mismatches(release.config, resolved)
    if (errors.length > 0)
      throw new CosmosError('JsonSchemaMismatch', 'Options JSON failed validation', {
        errors: [...warnings(release.config), ...errors],
      })
    const app: JsonObject = JSON.parse(
      atob(release.marathon.v2AppMustacheTemplate).replaceAll(/\{\{(\w+)\.(\w+)\}\}/g, (_, section, name) =>
        JSON.stringify(String(objectAt(resolved, section)[name] ?? '')).slice(1, -1),
      ),
    )
    const labels = {
      ...objectAt(app, 'labels'),
      DCOS_PACKAGE_NAME: release.name,
      DCOS_PACKAGE_VERSION: release.version,
      DCOS_PACKAGE_SOURCE: 'http://master.mesos:8082/repo',
      DCOS_PACKAGE_OPTIONS: encode(options),
      DCOS_PACKAGE_DEFINITION: encode({
        metadata: { 'Content-Type': mediaType('universe.package', 4), 'Content-Encoding': 'gzip' },
        data: gzipSync(JSON.stringify(release)).toString('base64'),
      }),
    }
    return { ...app, id: textAt(request, 'appId') || textAt(app, 'id'), labels }
  }

  async #describeService(appId: string): Promise<Json> {
    const app = objectAt(await this.#askMarathon(`/v2/apps${appId}`), 'app')
    if (!app.id)
      throw new CosmosError('MarathonAppNotFound', `Unable to locate service with marathon appId: '${appId}'`, {
        appId,
      })
    const label = (name: string) => textAt(app.labels, `DCOS_PACKAGE_${name}`)
    const installed: Package = label('DEFINITION')
      ? JSON.parse(gunzipSync(Buffer.from(textAt(decode(label('DEFINITION')), 'data'), 'base64')).toString())
      : this.#find({ packageName: label('NAME'), packageVersion: label('VERSION') })
    if (installed.manager) throw new NeedsLogin()
    const all = this.#all().filter(({ name }) => name === installed.name)
    const options = label('OPTIONS') ? decode(label('OPTIONS')) : undefined
    return {
      package: installed,
      upgradesTo: all.filter(each => matches(each.upgradesFrom, installed.version)).map(each => each.version),
      downgradesTo: all.filter(each => matches(installed.downgradesTo, each.version)).map(each => each.version),
      ...(isObject(options) && {
        resolvedOptions: withDefaults(installed.config, options),
        userProvidedOptions: options,
      }),
    }
  }

  #all(): readonly Package[] {
    if (!this.lost) return this.packages
    const message = `Could not access data at URI for repository [${this.lost.name}]: ${this.lost.uri}`
    throw new CosmosError('RepositoryUriConnection', message, { repository: this.lost, cause: 'unknown host' })
  }

  #named(request: Json): readonly Package[] {
    const packageName = required(request, 'packageName')
    const found = this.#all().filter(({ name }) => name === packageName)
    if (found.length > 0) return found
    throw new CosmosError('PackageNotFound', `Package [${packageName}] not found`, { packageName })
  }

  #find(request: Json): Package {
    const [packageName, packageVersion] = [textAt(request, 'packageName'), textAt(request, 'packageVersion')]
    const found = this.#named(request).find(({ version }) => !packageVersion || version === packageVersion)
    if (found) return found
    const message = `Version [${packageVersion}] of package [${packageName}] not found`
    throw new CosmosError('VersionNotFound', message, { packageName, packageVersion })
  }
}

const notParsed = (reason: string) => new CosmosError('not_parsed', `Item 'body' unable to be parsed: ${reason}`)

function required(body: Json, name: string): string {
  if (isObject(body) && name in body) return String(body[name])
  throw notParsed(`Attempt to decode value on failed cursor: DownField(${name})`)
}

function checkHeaders(headers: Request['headers'], accepts: string, produces: string): void {
  const check = (name: string, wanted?: string, rule?: string) => {
    const value = headers[name.toLowerCase()]
    if (!value) return [new CosmosError('not_present', `Item header '${name}' not present but required`)]
    if (!wanted || value === wanted) return []
    return [new CosmosError('not_valid', `Item header '${name}' deemed invalid by rule: ${rule}`)]
  }
  const errors = [
    ...check('Accept', produces, `Media type was [${headers.accept}] but should be one of [${produces}]`),
    ...check('Content-Type', accepts, `should match one of ${accepts}`),
  ]
  if (errors.length > 1)
    throw new CosmosError('multiple_errors', 'Multiple errors while processing request', {
      errors: errors.map(({ body }) => body),
    })
  if (errors[0]) throw errors[0]
}

function withDefaults(schema: JsonObject, given: Json | undefined): Json {
  if (given !== undefined && !isObject(given)) return given
  if (!schema.properties) return given ?? schema.default ?? null
  const names = Object.keys(objectAt(schema, 'properties'))
  return {
    ...given,
    ...Object.fromEntries(names.map(name => [name, withDefaults(objectAt(schema.properties, name), given?.[name])])),
  }
}

/** The validator warns of keywords that it does not know. Such an entry has no `instance` and no `keyword`. */
function warnings(schema: JsonObject, pointer = ''): readonly Json[] {
  const own = { level: 'warning', schema: { loadingURI: '#', pointer }, domain: 'syntax', ignored: ['media'] }
  const inner = Object.keys(objectAt(schema, 'properties')).flatMap(name =>
    warnings(objectAt(schema.properties, name), `${pointer}/properties/${name}`),
  )
  return schema.media ? [own, ...inner] : inner
}

/** Of JSON Schema only `type`, as java-json-tools/json-schema-validator reports it. */
function mismatches(schema: JsonObject, value: Json, pointer = ''): readonly Json[] {
  const found = Number.isInteger(value) ? 'integer' : typeof value
  if (schema.type && schema.type !== found) {
    const message = `instance type (${found}) does not match any allowed primitive type (allowed: ["${schema.type}"])`
    return [
      {
        level: 'error',
        instance: { pointer },
        domain: 'validation',
        keyword: 'type',
        message,
        found,
        expected: [schema.type],
      },
    ]
  }
  return Object.entries(isObject(value) ? value : {}).flatMap(([name, inner]) =>
    mismatches(objectAt(schema.properties, name), inner, `${pointer}/${name}`),
  )
}
