// Marathon's rules for health checks, checks and readiness checks.
import type { DefinitionValueWithPath } from '../definition-node.ts'
import {
  type DefinitionUnderValidation,
  issueCausesHttp500,
  issueReportedAtDefinitionRoot,
  pluckFieldFromEachItem,
} from './draft.ts'
import { getAppPorts } from './networks.ts'
import { type FieldShapes, fieldShapeBuilders } from './shape.ts'

const { count, either, flag, int, list, name, object, path, port, portName, requiredText, set, text, word } =
  fieldShapeBuilders

export const commandFieldShape = either(
  commandField =>
    commandField.at('shell').isSet
      ? object({ shell: requiredText() })
      : object({ argv: list(text(), { required: true, min: 1 }) }),
  { required: true },
)

const exec = object({ command: commandFieldShape }, { strict: true })
const scheme = word(['HTTP', 'HTTPS'], { default: 'HTTP' })
const times = {
  intervalSeconds: count({ default: 60 }),
  timeoutSeconds: count({ default: 20 }),
  delaySeconds: count({ default: 15 }),
}
const tolerance = { gracePeriodSeconds: count({ default: 300 }), maxConsecutiveFailures: count({ default: 3 }) }
const target = { portIndex: port(), port: port() }

export const appHealthCheckFieldShapes: FieldShapes = {
  healthChecks: set(
    object({
      protocol: word(['HTTP', 'HTTPS', 'TCP', 'COMMAND', 'MESOS_TCP', 'MESOS_HTTP', 'MESOS_HTTPS'], {
        default: 'HTTP',
      }),
      path: text(),
      ...target,
      command: object({ value: text({ required: true }) }, { strict: true }),
      ipProtocol: word(['IPv4', 'IPv6'], { default: 'IPv4' }),
      ignoreHttp1xx: flag(),
      ...tolerance,
      ...times,
      timeoutSeconds: int({ default: 20 }),
    }),
  ),
  check: object(
    { http: object({ ...target, path: path(), scheme }), tcp: object(target), exec, ...times },
    { sinceMinor: 8 },
  ),
  readinessChecks: list(
    object({
      name: text({ min: 1, default: 'readinessCheck' }),
      protocol: scheme,
      path: path({ default: '/' }),
      portName: portName({ default: 'http-api' }),
      intervalSeconds: count({ default: 30 }),
      timeoutSeconds: count({ min: 1, default: 10 }),
      httpStatusCodesForReady: set(int(), { min: 1, default: [200] }),
      preserveLastResponse: flag({ default: false }),
    }),
  ),
}

const endpoint = name({ required: true })
const podCheck = { http: object({ endpoint, path: path(), scheme }), tcp: object({ endpoint }), exec, ...times }

export const podHealthCheckFieldShapes: FieldShapes = {
  healthCheck: object({ ...podCheck, ...tolerance }),
  check: object(podCheck),
}

/**
 * Returns the health checks that name no port or command. Marathon gives them `portIndex` 0, at the latest with the
 * next PUT or restart.
 */
export const findHealthChecksWithoutPort = (
  app: Pick<DefinitionValueWithPath, 'at'>,
): readonly DefinitionValueWithPath[] =>
  app.at('healthChecks').items.filter(check => !['command', 'port', 'portIndex'].some(field => check.at(field).isSet))

export function validateAppChecks(draft: DefinitionUnderValidation): void {
  const { original } = draft
  const hasPortMappings =
    draft.at('container', 'portMappings').isSet && (original.at('container').isSet || original.at('ipAddress').isSet)
  for (const portlessCheck of findHealthChecksWithoutPort(draft)) {
    if (hasPortMappings || original.at('portDefinitions').items.length > 0) draft.set(portlessCheck.at('portIndex'), 0)
    else if (/^(HTTPS?|TCP)$/.test(portlessCheck.at('protocol').text ?? ''))
      draft.warn(
        portlessCheck,
        'If the app is created by POST, this check gets no port and never succeeds.',
        'add "portIndex": 0',
      )
  }
  const healthChecks = draft.at('healthChecks')
  for (const healthCheckField of healthChecks.items) healthCheck(draft, healthCheckField)
  const mesosHealthChecks = healthChecks.items.filter(check => check.at('protocol').text?.startsWith('MESOS'))
  if (new Set(mesosHealthChecks.map(({ value }) => JSON.stringify(value))).size > 1)
    draft.refuse(
      healthChecks,
      'AppDefinition can contain at most one Mesos health check',
      'keep one of them',
      issueReportedAtDefinitionRoot,
    )
  if (draft.at('check').isSet) generalCheck(draft, draft.at('check'))
  readinessChecks(draft, draft.at('readinessChecks'))
}

function checkPort(
  draft: DefinitionUnderValidation,
  check: DefinitionValueWithPath,
  messageSubject: string,
  reportedPath = check.path,
): void {
  const portIndex = check.at('portIndex').number
  const numPorts = getAppPorts(draft).length
  if (portIndex === undefined ? check.at('port').isSet || numPorts === 1 : portIndex < numPorts) return
  const suggestion =
    numPorts === 0 ? 'give the app a port' : `set "portIndex" to ${numPorts === 1 ? 0 : `one of 0 to ${numPorts - 1}`}`
  draft.refuse(
    check.at('portIndex'),
    `${messageSubject} must address an element of the ports array or container port mappings.`,
    suggestion,
    {
      message: `The check names ${portIndex === undefined ? 'no port' : `port ${portIndex}`}, and the app has ${['no port', 'only port 0'][numPorts] ?? `ports 0 to ${numPorts - 1}`}.`,
      reportedAt: reportedPath,
    },
  )
}

function healthCheck(draft: DefinitionUnderValidation, check: DefinitionValueWithPath): void {
  const { text: protocol = '' } = check.at('protocol')
  const hasCommand = check.at('command').isSet
  const whereIgnored = `in a check by ${protocol}`
  if (
    check.at('ipProtocol').text === 'IPv6' &&
    !(protocol.startsWith('MESOS') && draft.at('container', 'type').text === 'DOCKER')
  )
    draft.refuse(
      check,
      'IPv6 can only be used for container type DOCKER and Mesos http/https/tcp health checks',
      'remove "ipProtocol"',
    )
  if (hasCommand && (check.at('path').isSet || check.at('port').isSet))
    draft.refuse(check, 'Invalid combination of HealthCheck parameters', 'remove "path" and "port"', issueCausesHttp500)
  else if (hasCommand && protocol !== 'COMMAND')
    draft.refuse(
      check,
      `illegal protocol ${protocol} specified with command`,
      'write "protocol": "COMMAND"',
      issueCausesHttp500,
    )
  else if (!hasCommand && protocol === 'COMMAND')
    draft.refuse(
      check,
      'illegal protocol COMMAND for non-command health check',
      'add "command": {"value": …}',
      issueCausesHttp500,
    )
  else if (hasCommand) draft.ignore(check.at('portIndex'), whereIgnored)
  else checkPort(draft, check, 'Health check port indices')
  if (protocol.endsWith('TCP')) draft.ignore(check.at('path'), whereIgnored)
  if (/^(HTTPS?|TCP)$/.test(protocol)) draft.ignore(check.at('delaySeconds'), whereIgnored, `use MESOS_${protocol}`, 15)
  draft.ignore(check.at('ignoreHttp1xx'), whereIgnored, 'remove it', protocol.startsWith('HTTP') ? false : undefined)
}

const getCheckMethods = (check: DefinitionValueWithPath): readonly DefinitionValueWithPath[] =>
  ['http', 'tcp', 'exec'].flatMap(methodName => pluckFieldFromEachItem([check], methodName))
const oneMethodSuggestion = 'write exactly one of "http", "tcp" and "exec"'

function generalCheck(draft: DefinitionUnderValidation, check: DefinitionValueWithPath): void {
  const argvField = check.at('exec', 'command', 'argv')
  const [methodField, ...extraMethodFields] = getCheckMethods(check)
  if (!methodField || extraMethodFields.length > 0)
    draft.refuse(
      check,
      'illegal RAML Check: expected one of http, tcp or exec checks',
      oneMethodSuggestion,
      issueCausesHttp500,
    )
  else if (!check.at('exec').isSet) checkPort(draft, methodField, 'check port index')
  if (draft.at('container', 'type').text === 'DOCKER')
    draft.refuse(
      check,
      "AppDefinition must not use 'checks' if using docker",
      'use "healthChecks", or "type": "MESOS"',
      issueReportedAtDefinitionRoot,
    )
  if (argvField.isSet)
    draft.refuse(
      argvField,
      `ArgvList(List(${argvField.items.map(({ text }) => text).join(', ')})) (of class mesosphere.marathon.state.ArgvList)`,
      'write "shell" instead of "argv"',
      {
        kind: 'breaks',
        message: "THIS CHECK BREAKS MARATHON'S API FOR EVERYBODY. Nobody can list apps until this one is deleted.",
      },
    )
}

function checkTimeout(draft: DefinitionUnderValidation, check: DefinitionValueWithPath): void {
  const timeoutField = check.at('timeoutSeconds')
  const intervalSeconds = check.at('intervalSeconds').number ?? Infinity
  if ((timeoutField.number ?? 0) >= intervalSeconds)
    draft.refuse(
      timeoutField,
      `got ${timeoutField.number}, expected less than ${intervalSeconds}`,
      'set "timeoutSeconds" below "intervalSeconds"',
    )
}

function readinessChecks(draft: DefinitionUnderValidation, readinessChecksField: DefinitionValueWithPath): void {
  const { items, path: listPath } = readinessChecksField
  if (items.length > 1)
    draft.refuse(readinessChecksField, `got ${items.length}, expected 1 or less`, 'keep one of them', {
      reportedAt: [...listPath, 'size'],
    })
  for (const readinessCheck of items) {
    const portNameField = readinessCheck.at('portName')
    if (!getAppPorts(draft).some(appPort => appPort.at('name').text === portNameField.text))
      draft.refuse(
        portNameField,
        `No port definition reference for portName ${portNameField.text}`,
        'set "portName" to the name of a port',
      )
    checkTimeout(draft, readinessCheck)
  }
}

export function validatePodChecks(draft: DefinitionUnderValidation): void {
  for (const container of draft.at('containers').items) {
    draft.ignore(container.at('check'), 'in a pod', 'use "healthCheck"')
    const healthCheckField = container.at('healthCheck')
    if (!healthCheckField.isSet) continue
    checkTimeout(draft, healthCheckField)
    if (getCheckMethods(healthCheckField).length !== 1)
      draft.refuse(healthCheckField, 'Only one of http, tcp, or command may be specified', oneMethodSuggestion)
    for (const endpointNameField of pluckFieldFromEachItem(getCheckMethods(healthCheckField), 'endpoint'))
      if (!container.at('endpoints').items.some(podEndpoint => podEndpoint.at('name').text === endpointNameField.text))
        draft.refuse(endpointNameField, 'contained in the container endpoints', 'add it to "endpoints"', {
          message: `The container has no endpoint ${endpointNameField.text}.`,
        })
  }
}
