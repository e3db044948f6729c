// Reads which attributes and resources an agent will have after its next start.
import { parseKeyValues, printKeyValueShellFunction } from './key-values.ts'
import { dcosUnits } from './units.ts'

/**
 * Prints the settings from the environment files in the order in which systemd reads them. Old versions of systemd call
 * the property `EnvironmentFile`.
 */
export const agentSettingsScript = `
${printKeyValueShellFunction}
for unit in ${dcosUnits.agent} ${dcosUnits.publicAgent}; do
  say environment "$(systemctl show -p Environment $unit 2>/dev/null | sed -n 's/^Environment=//p')"
done
for unit in ${dcosUnits.agent} ${dcosUnits.publicAgent}; do
  systemctl show -p EnvironmentFiles $unit 2>/dev/null | sed -n 's/^EnvironmentFiles*=\\(.*\\) (ignore_errors=.*$/\\1/p'
done | while read -r file; do
  say file "$file"
  sed -nE 's/^[[:space:]]*(MESOS_(ATTRIBUTES|RESOURCES|RECONFIGURATION_POLICY)=)/\\1/p' "$file" 2>/dev/null
done
true
`

/**
 * The files in which operators set attributes and resources (dcos/dcos packages/mesos/extra/dcos-mesos-slave.service).
 */
export const agentSettingsFiles = {
  attributes: '/var/lib/dcos/mesos-slave-common',
  resources: '/var/lib/dcos/mesos-resources',
}

/**
 * Returns the settings after the next start by name, such as `MESOS_ATTRIBUTES`, or undefined if the node lists no
 * environment files.
 * @param reinstalls whether /opt/mesosphere is replaced before the start
 */
export function predictAgentSettingsAfterRestart(
  output: string,
  reinstalls: boolean,
): ReadonlyMap<string, string> | undefined {
  const { said: answer } = parseKeyValues(output)
  const settings = new Map<string, string>()
  let file: string | undefined
  for (const [name, text] of answer) {
    if (name === 'environment') {
      for (const [setting, value] of parseUnitEnvironment(text)) settings.set(setting, value)
    } else if (name === 'file') file = text
    else if (file !== undefined && name.startsWith('MESOS_')) {
      const setting = withoutQuotes(text)
      if (!(reinstalls && isLostOnReinstall(file, name, setting))) settings.set(name, setting)
    }
  }
  return file === undefined ? undefined : settings
}

/**
 * Returns true for attributes added by hand under /opt/mesosphere. DC/OS sets `public_ip:true` itself (dcos/dcos
 * gen/dcos-config.yaml).
 */
const isLostOnReinstall = (file: string, name: string, setting: string): boolean =>
  file.startsWith('/opt/mesosphere/') && name === 'MESOS_ATTRIBUTES' && setting !== 'public_ip:true'

/** Parses a unit's `Environment=` as `systemctl show` prints it. Environment files override these values. */
const parseUnitEnvironment = (text: string): readonly (readonly [string, string])[] =>
  [...text.matchAll(/"((?:[^"\\]|\\.)*)"|(\S+)/g)].flatMap(([, quoted, plain = '']) => {
    const [, name, value] = /^(MESOS_\w+)=(.*)$/s.exec(quoted?.replace(/\\(.)/g, '$1') ?? plain) ?? []
    return name === undefined || value === undefined ? [] : [[name, value] as const]
  })

/** Unquotes a value the way systemd does in an EnvironmentFile. */
function withoutQuotes(text: string): string {
  const [, quote, inner = text] = /^(['"])(.*)\1$/.exec(text) ?? []
  return quote === "'" ? inner : inner.replace(/\\(.)/g, '$1')
}
