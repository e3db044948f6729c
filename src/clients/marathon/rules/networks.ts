// Marathon's rules for networks and ports.
import { DefinitionValueWithPath } from '../definition-node.ts'
import {
  type DefinitionUnderValidation,
  issueCausesHttp500,
  issueReportedAtDefinitionRoot,
  pluckFieldFromEachItem,
} from './draft.ts'
import { type FieldShapes, fieldShapeBuilders } from './shape.ts'

const { flag, int, labels, list, name, object, port, portName, set, text, word } = fieldShapeBuilders

const protocol = word(['tcp', 'udp', 'udp,tcp'], { default: 'tcp' })

export const networksFieldShape = list(
  object({
    mode: word(['container', 'container/bridge', 'host'], { default: 'container' }),
    name: name({
      pattern: {
        test: networkName => /^[a-z0-9]([-a-z0-9_]*[a-z0-9])?$/.test(networkName),
        suggestion: 'use lower-case letters, digits, hyphens and underscores',
      },
    }),
    labels: labels(),
  }),
)

export const portMappingsFieldShape = list(
  object({
    containerPort: port({ default: 0 }),
    hostPort: port(),
    servicePort: port({ default: 0 }),
    name: portName(),
    protocol,
    labels: labels({ default: {} }),
    networkNames: list(text()),
  }),
  { keepsEmpty: true },
)

const discoveryPort = object({
  number: port({ default: 0 }),
  name: portName({ required: true }),
  protocol,
  labels: labels(),
})

export const appNetworkFieldShapes: FieldShapes = {
  networks: networksFieldShape,
  portDefinitions: list(object({ port: port({ default: 0 }), name: portName(), protocol, labels: labels() }), {
    keepsEmpty: true,
  }),
  requirePorts: flag({ default: false }),
  ports: list(int(), { keepsEmpty: true }),
  ipAddress: object({
    networkName: text({ min: 1 }),
    labels: labels(),
    groups: set(text()),
    discovery: object({ ports: list(discoveryPort) }),
  }),
}

export const podEndpointsFieldShape = list(
  object({
    name: name({ required: true }),
    containerPort: port({ min: 1 }),
    hostPort: port(),
    protocol: list(text(), { min: 1 }),
    labels: labels(),
    networkNames: list(text()),
  }),
)

const networksOf = (draft: DefinitionUnderValidation, networkMode: string): readonly DefinitionValueWithPath[] =>
  draft.at('networks').items.filter(network => network.at('mode').text === networkMode)

/** Returns the port mappings or port definitions of a normalized app. */
export const getAppPorts = (app: Pick<DefinitionValueWithPath, 'at'>): readonly DefinitionValueWithPath[] => [
  ...app.at('container', 'portMappings').items,
  ...app.at('portDefinitions').items,
]

/** Returns an app's service ports. Marathon assigns a port to those that are 0. */
export const getServicePorts = (app: unknown): readonly DefinitionValueWithPath[] =>
  getAppPorts(new DefinitionValueWithPath(app)).map(mappingOrDefinition =>
    mappingOrDefinition.at(mappingOrDefinition.path[0] === 'container' ? 'servicePort' : 'port'),
  )

export function validateAppNetworks(draft: DefinitionUnderValidation): void {
  translatePorts(draft)
  translateNetwork(draft)
  draft.fill(draft.at('networks'), [{ mode: 'host' }])
  checkNetworks(draft)
  if (draft.at('container', 'type').text === 'DOCKER' && networksOf(draft, 'container').length > 1)
    draft.refuse(
      draft.at('networks'),
      'may only specify a single container network when using the Docker container engine',
      'keep one, or use "type": "MESOS"',
      issueReportedAtDefinitionRoot,
    )
  const portMappings = draft.at('container', 'portMappings')
  const legacyMappings = draft.at('container', 'docker', 'portMappings')
  if (portMappings.isSet && legacyMappings.items.length > 0)
    draft.refuse(
      legacyMappings,
      'cannot specify both portMappings and docker.portMappings',
      'remove those in "docker"',
      issueCausesHttp500,
    )
  const mappings = portMappings.isSet ? portMappings : legacyMappings
  const isHostNetwork = networksOf(draft, 'host').length > 0
  if (!isHostNetwork || mappings === legacyMappings)
    draft.refuseRepeated(pluckFieldFromEachItem(mappings.items, 'name'), 'Port names must be unique.', mappings.path)
  if (isHostNetwork) hostPorts(draft, mappings)
  else mappedPorts(draft, mappings)
  draft.set(legacyMappings, undefined)
  nameNetworks(draft)
}

/** Converts the old field `ports` to `portDefinitions`. */
function translatePorts(draft: DefinitionUnderValidation): void {
  const legacyPorts = draft.at('ports')
  const portDefinitions = draft.at('portDefinitions')
  if (!legacyPorts.isSet) return
  const portNumbers = legacyPorts.items.map(({ value }) => value)
  draft.refuseRepeated(legacyPorts.items, 'ports must be unique', [])
  for (const [portIndex, portField] of legacyPorts.items.entries()) {
    const { number = 0 } = portField
    if (number < 0)
      draft.refuse(portField, `got ${number}, expected 0 or more`, 'write 0 for any port', {
        reportedAt: ['portDefinitions', portIndex, 'port'],
      })
    if (number > 65_535)
      draft.warn(portField, `Marathon stores port ${number}, but refuses it in a restore.`, 'write 65535 or less')
  }
  if (
    portDefinitions.isSet &&
    JSON.stringify(portNumbers) !== JSON.stringify(portDefinitions.items.map(portDef => portDef.at('port').value))
  )
    draft.refuse(
      legacyPorts,
      'cannot specify both ports and port definitions',
      'remove "ports"',
      issueReportedAtDefinitionRoot,
    )
  draft.fill(
    portDefinitions,
    portNumbers.map(portNumber => ({ port: portNumber, protocol: 'tcp' })),
  )
  draft.set(legacyPorts, undefined)
}

const modes = new Map([
  ['HOST', 'host'],
  ['BRIDGE', 'container/bridge'],
  ['USER', 'container'],
])

/** Converts the old fields `docker.network` and `ipAddress` to `networks`. */
function translateNetwork(draft: DefinitionUnderValidation): void {
  const networksField = draft.at('networks')
  const docker = draft.at('container', 'docker', 'network')
  const ipAddressField = draft.at('ipAddress')
  if (!docker.isSet && !ipAddressField.isSet) return
  if (networksField.isSet && docker.isSet)
    draft.refuse(
      docker,
      'must not specify both container.docker.network and networks',
      'keep only "networks"',
      issueReportedAtDefinitionRoot,
    )
  if (networksField.isSet && ipAddressField.isSet)
    draft.refuse(
      ipAddressField,
      'must not specify both networks and ipAddress',
      'keep only "networks"',
      issueReportedAtDefinitionRoot,
    )
  if (docker.text === 'NONE')
    draft.refuse(docker, 'unsupported docker network type NONE', 'write "HOST", "BRIDGE" or "USER"', issueCausesHttp500)
  const name = ipAddressField.at('networkName').text
  const labels = ipAddressField.at('labels').value
  const mode = modes.get(docker.text ?? '') ?? (name === draft.settings.bridgeName ? 'container/bridge' : 'container')
  draft.fill(networksField, [
    { mode, ...(mode === 'container' && name ? { name } : {}), ...(mode !== 'host' && labels ? { labels } : {}) },
  ])
  if (ipAddressField.isSet) translateAddress(draft, ipAddressField)
  draft.set(docker, undefined)
}

const anyMapping = () => ({ containerPort: 0, servicePort: 0, protocol: 'tcp', labels: {} })

function translateAddress(draft: DefinitionUnderValidation, ipAddressField: DefinitionValueWithPath): void {
  if (draft.at('portDefinitions').items.length > 0)
    draft.refuse(
      ipAddressField,
      'cannot specify both an IP address and port',
      'use "networks" and "container.portMappings"',
      issueReportedAtDefinitionRoot,
    )
  draft.fill(draft.at('container'), { type: 'MESOS', volumes: [] })
  const discoveryField = ipAddressField.at('discovery')
  const portMappingsField = draft.at('container', 'portMappings')
  const discoveryMappings = discoveryField.at('ports').items.map(item => ({
    ...anyMapping(),
    ...Object.fromEntries(item.fields.map(([name, { value }]) => [name === 'number' ? 'containerPort' : name, value])),
  }))
  const suggestion = 'remove "discovery", and use "container.portMappings"'
  if (discoveryField.isSet && draft.at('container', 'type').text === 'DOCKER')
    draft.refuse(ipAddressField, 'ipAddress/discovery is not allowed for Docker containers', suggestion)
  if (discoveryMappings.length > 0 && portMappingsField.isSet)
    draft.refuse(
      discoveryField,
      'container.portMappings and ipAddress.discovery.ports must not both be set',
      suggestion,
      issueCausesHttp500,
    )
  if (discoveryMappings.length > 0) draft.fill(portMappingsField, discoveryMappings)
  draft.ignore(ipAddressField.at('groups'), 'of an IP address')
  draft.set(ipAddressField, undefined)
}

function hostPorts(draft: DefinitionUnderValidation, portMappings: DefinitionValueWithPath): void {
  draft.ignore(portMappings, "in the host's network", 'use a bridge or a container network, or write "portDefinitions"')
  const { items, path: listPath } = draft.original.at('portDefinitions')
  draft.refuseRepeated(pluckFieldFromEachItem(items, 'name'), 'Port names must be unique.', listPath)
  draft.refuseRepeated(
    pluckFieldFromEachItem(items, 'port'),
    'Ports must be unique.',
    listPath,
    'define it once; "udp,tcp" is both protocols',
  )
  draft.fill(draft.at('portDefinitions'), [{ port: 0, name: 'default', protocol: 'tcp' }])
}

function mappedPorts(draft: DefinitionUnderValidation, mappings: DefinitionValueWithPath): void {
  for (const mapping of mappings.items) checkNetworkNames(draft, mapping)
  const containerField = draft.at('container')
  const portDefinitions = draft.at('portDefinitions')
  const allMappings = mappings.isSet ? mappings.items.map(({ value }) => value) : [{ ...anyMapping(), name: 'default' }]
  while (containerField.isSet && allMappings.length < portDefinitions.items.length) allMappings.push(anyMapping())
  draft.fill(containerField, { type: 'MESOS', volumes: [] })
  draft.set(containerField.at('portMappings'), allMappings)
  if (networksOf(draft, 'container/bridge').length > 0)
    for (const mapping of draft.at('container', 'portMappings').items) draft.fill(mapping.at('hostPort'), 0)
  // Marathon 1.4 repeated the mappings' service ports in `portDefinitions`. Dropping such a copy loses nothing, so it
  // needs no warning.
  const repeatsServicePorts = portDefinitions.items.every(
    (portDefinition, index) => portDefinition.at('port').value === mappings.at(index, 'servicePort').value,
  )
  const whenIgnored = "outside the host's network"
  if (!repeatsServicePorts)
    for (const at of [portDefinitions, draft.at('ports')]) draft.ignore(at, whenIgnored, 'use "container.portMappings"')
  draft.set(portDefinitions, undefined)
  draft.ignore(draft.at('requirePorts'), whenIgnored, 'set "hostPort" in the port mappings', false)
}

function checkNetworks(draft: DefinitionUnderValidation): void {
  const networksField = draft.at('networks')
  const containers = networksOf(draft, 'container')
  if (networksOf(draft, 'host').some(hostModeEntry => hostModeEntry.fields.length > 1))
    draft.refuse(networksField, 'Host networks may not have names or labels', 'write only {"mode": "host"}')
  if (pluckFieldFromEachItem(networksOf(draft, 'container/bridge'), 'name').length > 0)
    draft.refuse(networksField, 'Bridge networks may not have names', 'remove "name"')
  if (new Set(containers.map(item => item.at('name').text ?? draft.settings.defaultNetwork)).size < containers.length)
    draft.refuse(networksField, 'Duplicate networks are not allowed', 'name each network once')
  if (networksField.items.length > Math.max(1, containers.length))
    draft.refuse(
      networksField,
      'May specify a single host network, single bridge network, or else 1-to-n container networks',
      'keep one of them',
    )
}

function nameNetworks(draft: DefinitionUnderValidation): void {
  const { defaultNetwork } = draft.settings
  for (const network of networksOf(draft, 'container')) {
    if (!network.at('name').isSet && defaultNetwork === undefined)
      draft.refuse(
        draft.at('networks'),
        'Network name must be specified when container network is selected.',
        'add "name"',
      )
    draft.fill(network.at('name'), defaultNetwork)
  }
}

function checkNetworkNames(draft: DefinitionUnderValidation, portEntry: DefinitionValueWithPath): void {
  const known = pluckFieldFromEachItem(draft.at('networks').items, 'name').map(({ text }) => text)
  const requestedNetworks = portEntry.at('networkNames').items
  for (const at of requestedNetworks)
    if (!known.includes(at.text)) draft.refuse(at, `is not one of (${known.join(',')})`, 'use a name from "networks"')
  if (networksOf(draft, 'container').length > 1 && portEntry.at('hostPort').isSet && requestedNetworks.length !== 1)
    draft.refuse(
      portEntry,
      'networkNames must be a single item list when hostPort is specified and more than 1 container network is defined',
      'name one network in "networkNames"',
    )
}

export const getPodEndpoints = (pod: Pick<DefinitionValueWithPath, 'at'>): readonly DefinitionValueWithPath[] =>
  pod.at('containers').items.flatMap(container => container.at('endpoints').items)

export function validatePodNetworks(draft: DefinitionUnderValidation): void {
  checkNetworks(draft)
  const endpoints = getPodEndpoints(draft)
  const hasContainerNetwork = networksOf(draft, 'container').length > 0
  for (const endpoint of endpoints) {
    const containerPortField = endpoint.at('containerPort')
    const protocolsField = endpoint.at('protocol')
    checkNetworkNames(draft, endpoint)
    if (containerPortField.isSet && networksOf(draft, 'host').length > 0)
      draft.refuse(containerPortField, 'is not allowed when using host-mode networking', 'write "hostPort"')
    if (!containerPortField.isSet && hasContainerNetwork)
      draft.refuse(containerPortField, 'is required when using container-mode networking', 'add "containerPort"')
    draft.refuseRepeated(
      protocolsField.items,
      'Duplicate protocols within the same endpoint are not allowed',
      protocolsField.path,
    )
    if (!hasContainerNetwork) draft.fill(endpoint.at('hostPort'), 0)
  }
  draft.refuseRepeated(
    pluckFieldFromEachItem(endpoints, 'name'),
    'endpoint names must be unique across all containers',
    [],
  )
  for (const portSide of ['container', 'host'])
    draft.refuseRepeated(
      pluckFieldFromEachItem(endpoints, `${portSide}Port`),
      `${portSide} ports must be unique across all containers`,
      [],
    )
  nameNetworks(draft)
}
