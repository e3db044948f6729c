// Marathon's rules for commands, images, downloads and resources.
import type { DefinitionValueWithPath } from '../definition-node.ts'
import {
  type DefinitionUnderValidation,
  formatScalaDouble,
  issueReportedAtDefinitionRoot,
  pluckFieldFromEachItem,
} from './draft.ts'
import { commandFieldShape, podHealthCheckFieldShapes } from './health-checks.ts'
import { isValidJavaUri } from './java-syntax.ts'
import { podEndpointsFieldShape, portMappingsFieldShape } from './networks.ts'
import { podEnvironmentFieldShape, validateSecretReference } from './secrets.ts'
import { type FieldShapes, fieldShapeBuilders, isNullOrEmpty } from './shape.ts'
import { appVolumesFieldShape, volumeMountsFieldShape } from './volumes.ts'

const { amount, count, either, flag, int, labels, list, name, object, path, requiredText, text, word } =
  fieldShapeBuilders
const required = { required: true } as const
const off = flag({ default: false })

const resources = {
  cpus: amount({ default: 1 }),
  mem: amount({ default: 128 }),
  disk: amount({ default: 0 }),
  gpus: count({ default: 0 }),
}
// The fields of `executorResources`. Marathon rounds the minimums in its specification down, so the minimum of 0.1 for
// `cpus` is not enforced.
const executorResourceFields = {
  cpus: amount({ default: 0.1 }),
  mem: amount({ min: 32, default: 32 }),
  disk: amount({ min: 10, default: 10 }),
}
const limit = either(limitField => (limitField.text === undefined ? amount() : text()))
const resourceLimits = object({ cpus: limit, mem: limit }, { sinceMinor: 10 })
const artifacts = list(
  object({ uri: path(required), extract: flag({ default: true }), executable: off, cache: off, destPath: path() }),
)
const pullConfig = object({ secret: requiredText() })
const linuxInfo = object(
  {
    seccomp: object({ profileName: text(), unconfined: off }),
    ipcInfo: object({ mode: word(['PRIVATE', 'SHARE_PARENT'], required), shmSize: int() }, { sinceMinor: 9 }),
  },
  { sinceMinor: 8 },
)

export const appContainerFieldShapes: FieldShapes = {
  cmd: text({ min: 1 }),
  args: list(text()),
  user: text(),
  tty: flag(),
  ...resources,
  resourceLimits,
  executor: text({
    default: '',
    pattern: { test: path => path === '//cmd' || !/\/(\/|$)/.test(path), suggestion: 'write a path, or remove it' },
  }),
  executorResources: object(executorResourceFields, { sinceMinor: 6 }),
  fetch: artifacts,
  uris: list(text()),
  container: object({
    type: word(['MESOS', 'DOCKER'], { default: 'DOCKER' }),
    docker: object({
      image: requiredText(),
      forcePullImage: off,
      privileged: off,
      parameters: list(object({ key: requiredText(), value: text(required) }), { default: [] }),
      pullConfig,
      credential: object({ principal: text(required), secret: text() }),
      network: word(['BRIDGE', 'HOST', 'NONE', 'USER']),
      portMappings: portMappingsFieldShape,
    }),
    volumes: appVolumesFieldShape,
    portMappings: portMappingsFieldShape,
    linuxInfo,
  }),
}

export const podContainerFieldShapes: FieldShapes = {
  user: text(),
  executorResources: object(executorResourceFields, { default: {} }),
  linuxInfo: { ...linuxInfo, sinceMinor: 9 },
  legacySharedCgroups: flag({ sinceMinor: 10 }),
  containers: list(
    object({
      name: name(required),
      exec: object({ command: commandFieldShape, overrideEntrypoint: flag() }, { strict: true }),
      resources: object(resources, required),
      resourceLimits,
      image: object({
        kind: word(['DOCKER'], required),
        id: path(required),
        pullConfig,
        forcePull: flag(),
        labels: labels(),
      }),
      endpoints: podEndpointsFieldShape,
      environment: podEnvironmentFieldShape,
      volumeMounts: volumeMountsFieldShape,
      ...podHealthCheckFieldShapes,
      artifacts,
      labels: labels(),
      lifecycle: object({ killGracePeriodSeconds: amount() }),
      linuxInfo,
      user: text(),
      tty: flag(),
    }),
    { required: true, min: 1 },
  ),
}

const unknownSecret = 'pullConfig.secret must refer to an existing secret'

export function validateAppContainer(draft: DefinitionUnderValidation): void {
  const cmd = draft.at('cmd')
  const argsField = draft.at('args')
  const containerField = draft.at('container')
  const dockerField = containerField.at('docker')
  if (cmd.isSet ? argsField.isSet : !argsField.isSet && !dockerField.isSet)
    draft.refuse(
      cmd.isSet ? argsField : draft.at(),
      "AppDefinition must either contain one of 'cmd' or 'args', and/or a 'container'.",
      cmd.isSet ? 'keep one of them' : 'add one of them',
      {
        ...issueReportedAtDefinitionRoot,
        message: cmd.isSet
          ? 'Marathon refuses cmd and args together.'
          : 'There is nothing to run: no cmd, no args and no container with an image.',
      },
    )
  if (cmd.text?.length === 1)
    draft.refuse(cmd, 'must not be an empty string', 'write at least two characters', issueReportedAtDefinitionRoot)
  if (dockerField.at('credential').isSet)
    draft.refuse(dockerField.at('credential'), 'must be empty', 'use "pullConfig" with a secret')
  if (containerField.at('type').text === 'DOCKER') dockerEngine(draft, containerField)
  else mesosEngine(draft, containerField)
  if (draft.at('gpus').number) draft.needFeature(draft.at('gpus'), 'gpu_resources')
  checkLimits(draft, draft.at('resourceLimits'), draft.at())
  downloads(draft)
}

function dockerEngine(draft: DefinitionUnderValidation, container: DefinitionValueWithPath): void {
  const dockerField = container.at('docker')
  const suggestion = 'write "type": "MESOS" in the container'
  if (!dockerField.isSet) draft.refuse(dockerField, 'not defined', `add "docker": {"image": …}, or ${suggestion}`)
  if (dockerField.at('pullConfig').isSet)
    draft.refuse(dockerField.at('pullConfig'), 'pullConfig is not supported with Docker containerizer', suggestion)
  if (draft.at('gpus').number)
    draft.refuse(
      draft.at('gpus'),
      'GPU resources only work with the Mesos containerizer',
      suggestion,
      issueReportedAtDefinitionRoot,
    )
  draft.ignore(container.at('linuxInfo'), 'in a DOCKER container', suggestion)
}

function mesosEngine(draft: DefinitionUnderValidation, container: DefinitionValueWithPath): void {
  const docker = container.at('docker')
  const suggestion = 'remove it, or write "type": "DOCKER" in the container'
  for (const networkField of [docker.at('network'), docker.at('portMappings')])
    if (networkField.isSet) draft.refuse(networkField, 'must be empty', 'use "networks" and "container.portMappings"')
  if (!isNullOrEmpty(docker.at('parameters').value)) draft.refuse(docker.at('parameters'), 'must be empty', suggestion)
  validateSecretReference(draft, docker.at('pullConfig'), unknownSecret)
  checkLinuxInfo(draft, container.at('linuxInfo'))
  draft.ignore(docker.at('privileged'), 'in a MESOS container', suggestion, false)
}

function checkLinuxInfo(draft: DefinitionUnderValidation, linuxInfoField: DefinitionValueWithPath): void {
  const seccompField = linuxInfoField.at('seccomp')
  const ipcInfoField = linuxInfoField.at('ipcInfo')
  const hasSeccompProfile = seccompField.at('profileName').isSet
  if (seccompField.at('unconfined').value === hasSeccompProfile)
    draft.refuse(
      seccompField,
      `Seccomp unconfined ${hasSeccompProfile ? 'can NOT be true when Profile is' : 'must be true when Profile is NOT'} defined`,
      'write either "profileName" or "unconfined": true',
    )
  if (ipcInfoField.at('mode').text === 'SHARE_PARENT' && ipcInfoField.at('shmSize').isSet)
    draft.refuse(ipcInfoField, 'ipcInfo shmSize can NOT be set when mode is SHARE_PARENT', 'remove "shmSize"')
}

function checkLimits(
  draft: DefinitionUnderValidation,
  limitsField: DefinitionValueWithPath,
  requestedResources: DefinitionValueWithPath,
): void {
  for (const [resourceName, at] of limitsField.fields) {
    const requestedAmount = requestedResources.at(resourceName).number ?? 0
    const suggestion = `write "unlimited", or ${requestedAmount} or more`
    if (at.text !== undefined && at.text !== 'unlimited')
      draft.refuse(at, `'${at.text}' is an invalid resource limit. It must be 'unlimited' or a number`, suggestion)
    if ((at.number ?? requestedAmount) < requestedAmount)
      draft.refuse(
        at,
        `resource limit must be greater than or equal to requested resource (${formatScalaDouble(requestedAmount)})`,
        suggestion,
      )
  }
}

const archive = /^[^\s{}<>"|\\^`?#]*\.(tar|gz|tgz|tar\.bz2|tbz2|tar\.xz|txz|zip)([?#]|$)/

/** Converts an entry of `uris` to the shortest equivalent entry of `fetch`. */
export const uriToFetchEntry = (uri: string): { readonly uri: string; readonly extract?: false } =>
  archive.test(uri) ? { uri } : { uri, extract: false }

export const invalidUriReason = 'URI has invalid syntax.'

function downloads(draft: DefinitionUnderValidation): void {
  const uris = draft.at('uris')
  const fetchField = draft.at('fetch')
  for (const uriField of [...uris.items, ...pluckFieldFromEachItem(fetchField.items, 'uri')])
    if (!isValidJavaUri(uriField.text ?? ''))
      draft.refuse(
        uriField,
        invalidUriReason,
        'write a URL or a path, and escape special characters, such as %20 for a space',
      )
  if (!uris.isSet) return
  if (fetchField.isSet) draft.refuse(uris, 'may not be set in conjunction with fetch', 'move them into "fetch"')
  draft.fill(
    fetchField,
    uris.items.map(({ text = '' }) => ({ extract: true, executable: false, cache: false, ...uriToFetchEntry(text) })),
  )
  draft.set(uris, undefined)
}

export function validatePodContainers(draft: DefinitionUnderValidation): void {
  const { items: containers, path: containersPath } = draft.at('containers')
  const podSeccomp = draft.at('linuxInfo', 'seccomp')
  draft.refuseRepeated(pluckFieldFromEachItem(containers, 'name'), 'container names must be unique', containersPath)
  if (draft.at('user').text === '') draft.refuse(draft.at('user'), 'must not be empty', 'remove it')
  if (podSeccomp.isSet)
    draft.refuse(podSeccomp, 'Seccomp configuration on executor level is not supported', 'move it into the containers')
  else checkLinuxInfo(draft, draft.at('linuxInfo'))
  for (const container of containers) {
    const limits = container.at('resourceLimits')
    if (limits.isSet && draft.at('legacySharedCgroups').value === true)
      draft.refuse(limits, 'resourceLimits cannot be defined if legacySharedCgroups is enabled', 'remove one of them')
    checkLimits(draft, limits, container.at('resources'))
    checkLinuxInfo(draft, container.at('linuxInfo'))
    validateSecretReference(draft, container.at('image', 'pullConfig'), unknownSecret)
  }
}
