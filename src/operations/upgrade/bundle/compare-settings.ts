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
import { runAsRootOnNode } from '../../../cluster/discovery/node.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { AcceptedRisk, NodeName } from '../../../plan/types.ts'
import { bootstrapHostPathSchema, webUrlSchema } from '../../../plan/values.ts'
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

interface ComparedScripts {
  /** Notes for the plan, one per changed or uncompared script. */
  readonly changes: readonly string[]
  readonly pinned: NonNullable<ActionOf<'generate-bundle'>['scripts']>
}

export async function compareNodeDetectScriptsWithGenconf(
  ctx: ClusterContext,
  master: NodeName,
  genconf: string,
  settings: DcosSettings,
): Promise<ComparedScripts> {
  const all = listDetectScripts(settings).map(script => ({
    ...script,
    file: `${genconf}${script.source.slice('genconf'.length)}`,
  }))
  const scripts = all.filter(
    ({ source, file }) => source.startsWith('genconf/') && bootstrapHostPathSchema.safeParse(file).success,
  )
  const hashOn = async (node: NodeName, args: readonly string[]) => {
    const options = { purpose: 'comparing ip-detect and its like', args, timeoutMs: 30_000 }
    const { value } = parseKeyValues(await runAsRootOnNode(ctx, node, printScriptHashesScript, options))
    return args.map((_, at) => value(String(at)))
  }
  const programs = scripts.map(({ program }) => program)
  const files = scripts.map(({ file }) => file)
  const [next, running] = await Promise.all([hashOn(bootstrapHostName, files), hashOn(master, programs)])
  const changes = scripts.flatMap((script, at) => {
    const isUnused = script.isOptional && !running[at] && settings.get('fault_domain_enabled') !== true
    if (next[at] === running[at] || isUnused) return []
    const change = next[at] ? `differs from ${script.program} on ${master}` : 'is missing'
    return [`${script.source} ${change}. It decides ${script.decides} of every node.`]
  })
  const uncompared = all
    .filter(script => !scripts.includes(script))
    .map(
      ({ program }) =>
        `The file that config.yaml names for ${program} was not compared: it is not a plain path in genconf.`,
    )
  return {
    changes: [...changes, ...uncompared],
    pinned: files.flatMap((file, at) => {
      const sha256 = next[at]
      return sha256 ? [{ file, sha256 }] : []
    }),
  }
}
