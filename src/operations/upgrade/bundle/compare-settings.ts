// Compares config.yaml, ip-detect and similar scripts in genconf with what a master runs.

import { OperationError, refusedError } from '../../../base/errors.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { bootstrapHostName, type ClusterContext } from '../../../cluster/context/cluster-context.ts'
import {
  explainUnsafeSettingChange,
  installedConfigYamlPath,
  listChangedSettings,
} from '../../../cluster/dcos/config-yaml.ts'
import { listDetectScripts, printScriptHashesScript } from '../../../cluster/dcos/detect-scripts.ts'
import { parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import { type DcosSettings, parseDcosSettings } from '../../../cluster/dcos/parse-config-yaml.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { Risk } from '../../../plan/risks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { bootstrapHostPathSchema, webUrlSchema } from '../../../plan/values.ts'

interface ComparedSettings {
  /** The new settings or, if they can't be read, the running ones. */
  readonly settings: DcosSettings
  readonly changedKeys: readonly string[]
  readonly risks: readonly Risk[]
}

/** @throws DcosctlError REFUSED for a bootstrap_url that nodes can't use */
export function compareSettings(
  newConfigFile: { readonly path: string; readonly contents: Buffer },
  liveConfig: { readonly master: NodeName; readonly text: string },
): ComparedSettings {
  const parseErrorMessages: string[] = []
  const tryParseSettings = (configBytes: Buffer, configLabel: string) => {
    try {
      return parseDcosSettings(configBytes)
    } catch (error) {
      if (!(error instanceof OperationError)) throw error
      parseErrorMessages.push(`${configLabel} can't be read: ${error.message}.`)
      return undefined
    }
  }
  const settings = tryParseSettings(newConfigFile.contents, newConfigFile.path)
  const liveSettings = tryParseSettings(Buffer.from(liveConfig.text), `The configuration on ${liveConfig.master}`)
  if (settings && !webUrlSchema.safeParse(settings.get('bootstrap_url')).success)
    throw refusedError(`bootstrap_url in ${newConfigFile.path} must be an http or https URL: nodes download from it.`)
  const showConfigCommand = shell`dcosctl node exec ${liveConfig.master} -- cat ${installedConfigYamlPath}`
  if (!settings || !liveSettings) {
    const doubt = [...parseErrorMessages, 'So dcosctl has not checked which settings change.'].join(' ')
    const suggestions = [
      ...(settings ? [] : ['correct the file, then try again']),
      suggest`compare by hand:  ${showConfigCommand}`,
    ]
    const risk: Risk = { name: 'uncompared-config', extent: 'unknown', description: doubt, ways: suggestions }
    return { settings: settings ?? liveSettings ?? new Map(), changedKeys: [], risks: [risk] }
  }
  const changedSettingKeys = listChangedSettings(liveSettings, settings)
  const risks = changedSettingKeys.flatMap(changedSettingKey => {
    const unsafeReason = explainUnsafeSettingChange(changedSettingKey)
    if (unsafeReason === undefined) return []
    return {
      name: `changed-${changedSettingKey}`,
      extent: [changedSettingKey],
      description: `config.yaml changes ${changedSettingKey}: ${unsafeReason}.`,
      ways: [suggest`see what runs now:  ${showConfigCommand}`],
    }
  })
  return { settings, changedKeys: changedSettingKeys, risks }
}

interface ComparedScripts {
  /** Notes for the plan, one per changed or uncompared script. */
  readonly changeNotes: readonly string[]
  readonly pinnedScripts: NonNullable<ActionOf<'generate-bundle'>['scripts']>
}

export async function compareNodeDetectScriptsWithGenconf(
  ctx: ClusterContext,
  master: NodeName,
  genconfPath: string,
  dcosSettings: DcosSettings,
): Promise<ComparedScripts> {
  const allDetectScripts = listDetectScripts(dcosSettings).map(script => ({
    ...script,
    file: `${genconfPath}${script.genconfPath.slice('genconf'.length)}`,
  }))
  const comparableScripts = allDetectScripts.filter(
    ({ genconfPath, file }) => genconfPath.startsWith('genconf/') && bootstrapHostPathSchema.safeParse(file).success,
  )
  const hashOn = async (node: NodeName, scriptPaths: readonly string[]) => {
    const runOptions = { purpose: 'comparing ip-detect and its like', args: scriptPaths, timeoutMs: 30_000 }
    const { getValue } = parseKeyValues(await runAsRootOnNode(ctx, node, printScriptHashesScript, runOptions))
    return scriptPaths.map((_, pathIndex) => getValue(String(pathIndex)))
  }
  const installedPaths = comparableScripts.map(({ installedPath }) => installedPath)
  const files = comparableScripts.map(({ file }) => file)
  const [newHashes, liveHashes] = await Promise.all([hashOn(bootstrapHostName, files), hashOn(master, installedPaths)])
  const changeNotes = comparableScripts.flatMap((script, index) => {
    const isUnused = script.isOptional && !liveHashes[index] && dcosSettings.get('fault_domain_enabled') !== true
    if (newHashes[index] === liveHashes[index] || isUnused) return []
    const changeText = newHashes[index] ? `differs from ${script.installedPath} on ${master}` : 'is missing'
    return [`${script.genconfPath} ${changeText}. It decides ${script.detectedProperty} of every node.`]
  })
  const uncomparedScriptNotes = allDetectScripts
    .filter(script => !comparableScripts.includes(script))
    .map(
      ({ installedPath }) =>
        `The file that config.yaml names for ${installedPath} was not compared: it is not a plain path in genconf.`,
    )
  return {
    changeNotes: [...changeNotes, ...uncomparedScriptNotes],
    pinnedScripts: files.flatMap((genconfScriptPath, index) => {
      const scriptSha256 = newHashes[index]
      return scriptSha256 ? [{ file: genconfScriptPath, sha256: scriptSha256 }] : []
    }),
  }
}
