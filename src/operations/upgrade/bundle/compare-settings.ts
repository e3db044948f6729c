// Compares genconf/config.yaml with the configuration that a master runs.

import { OperationError, refusedError } from '../../../base/errors.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import {
  explainUnsafeSettingChange,
  installedConfigYamlPath,
  listChangedSettings,
} from '../../../cluster/dcos/config-yaml.ts'
import { type DcosSettings, parseDcosSettings } from '../../../cluster/dcos/parse-config-yaml.ts'
import type { AcceptedRisk, NodeName } from '../../../plan/types.ts'
import { webUrlSchema } from '../../../plan/values.ts'
import type { RiskAcceptanceChecker } from '../risks.ts'

interface ComparedSettings {
  /** The new settings or, if they can't be read, the running ones. */
  readonly settings: DcosSettings
  readonly changed: readonly string[]
  readonly doubts: readonly string[]
  readonly risks: readonly AcceptedRisk[]
}

/** @throws DcosctlError REFUSED for a dangerous change or an unreadable file, unless the operator has accepted it */
export function compareSettings(
  next: { readonly path: string; readonly bytes: Buffer },
  running: { readonly master: NodeName; readonly text: string },
  accept: RiskAcceptanceChecker,
): ComparedSettings {
  const unreadable: string[] = []
  const tryParse = (bytes: Buffer, name: string) => {
    try {
      return parseDcosSettings(bytes)
    } catch (error) {
      if (!(error instanceof OperationError)) throw error
      unreadable.push(`${name} can't be read: ${error.message}.`)
      return undefined
    }
  }
  const settings = tryParse(next.bytes, next.path)
  const before = tryParse(Buffer.from(running.text), `The configuration on ${running.master}`)
  if (settings && !webUrlSchema.safeParse(settings.get('bootstrap_url')).success)
    throw refusedError(`bootstrap_url in ${next.path} must be an http or https URL: nodes download from it.`)
  const showRunning = shell`dcosctl node exec ${running.master} -- cat ${installedConfigYamlPath}`
  if (!settings || !before) {
    const doubt = [...unreadable, 'So dcosctl has not checked which settings change.'].join(' ')
    const instead = [
      ...(settings ? [] : ['correct the file, then try again']),
      suggest`compare by hand:  ${showRunning}`,
    ]
    const risk = accept('uncompared-config', doubt, ...instead)
    return { settings: settings ?? before ?? new Map(), changed: [], doubts: [doubt], risks: [risk] }
  }
  const changed = listChangedSettings(before, settings)
  const risks = changed.flatMap(key => {
    const danger = explainUnsafeSettingChange(key)
    if (danger === undefined) return []
    return accept(
      `changed-${key}`,
      `config.yaml changes ${key}: ${danger}.`,
      suggest`see what runs now:  ${showRunning}`,
    )
  })
  return { settings, changed, doubts: [], risks }
}
