// Reads whom to notify from a cluster file that has mistakes. Pure.

import { parseYamlWithLocations } from '../../formats/located-text.ts'
import { findConfigTooLargeProblem } from './load.ts'
import { type ClusterFile, clusterFileSchema } from './schema.ts'

/** Stands for a name or an id that can't be read. */
export const unknownClusterValue = 'unknown'

/** Returns each recipient that is valid by itself, and as much as can be read of the cluster's name and id. */
export function readNotifyAlone(fileText: string): Pick<ClusterFile, 'cluster' | 'notify' | 'proxy'> {
  const wholeFile = parseOrUndefined(fileText)
  const readSection = (key: string) => getChild(wholeFile ?? parseOrUndefined(cutSection(fileText, key)), key)
  const [cluster, notify] = [readSection('cluster'), readSection('notify')]
  const { name, id } = clusterFileSchema.shape.cluster.shape
  const { webhook, ping, textfile } = clusterFileSchema.shape.notify.unwrap().shape
  return {
    cluster: {
      name: name.safeParse(getChild(cluster, 'name')).data ?? unknownClusterValue,
      id: id.safeParse(getChild(cluster, 'id')).data ?? unknownClusterValue,
    },
    proxy: clusterFileSchema.shape.proxy.safeParse(readSection('proxy')).data,
    notify: {
      webhook: webhook.safeParse(getChild(notify, 'webhook')).data,
      ping: ping.safeParse(getChild(notify, 'ping')).data,
      textfile: textfile.safeParse(getChild(notify, 'textfile')).data,
    },
  }
}

function parseOrUndefined(yamlText: string): unknown {
  if (findConfigTooLargeProblem(yamlText) !== undefined) return undefined
  const document = parseYamlWithLocations(yamlText)
  return 'value' in document ? document.value : undefined
}

/** Returns the lines of a top-level key, for a file that is not YAML as a whole. */
function cutSection(fileText: string, key: string): string {
  const lines = fileText.split(/\r?\n/)
  const start = lines.findIndex(line => new RegExp(`^["']?${key}["']? *:`).test(line))
  if (start < 0) return ''
  const end = lines.findIndex((line, index) => index > start && /^[^ #}]/.test(line) && line.trim() !== '')
  return lines.slice(start, end < 0 ? undefined : end).join('\n')
}

const getChild = (parent: unknown, key: string): unknown =>
  typeof parent === 'object' && parent !== null ? Reflect.get(parent, key) : undefined
