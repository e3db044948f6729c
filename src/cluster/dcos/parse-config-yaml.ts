// Reads a config.yaml as the installer of DC/OS does (dcos/dcos pkgpanda/util.py and gen/__init__.py).
import { OperationError } from '../../base/errors.ts'
import { decodeText } from '../../base/files/text-file.ts'
import { YamlSyntaxError } from '../../formats/pyyaml/cursor.ts'
import { type LoadedYaml, loadLikePyYaml } from '../../formats/pyyaml/load.ts'
import { type YamlScalar, yamlDate } from '../../formats/pyyaml/scalar-types.ts'

/**
 * The installer turns every value into text, and nodes store that. So a value here is text too, unless that text is
 * `true`, `false`, or a JSON list or object, in which integers are bigints.
 */
export type DcosSettings = ReadonlyMap<string, unknown>

/** @throws OperationError with the line and the cause, without quoting the text, which holds secrets */
export function parseDcosSettings(configYamlBytes: Buffer): DcosSettings {
  try {
    const { text, encoding, problem } = decodeText(configYamlBytes)
    if (encoding?.startsWith('utf-16'))
      throw new OperationError("it is UTF-16, which the installer can't read; save the file as UTF-8")
    if (problem) throw new YamlSyntaxError(problem.line, problem.message)
    const { value: rootValue } = loadLikePyYaml(text)
    if (!(rootValue instanceof Map)) throw new OperationError('it contains no settings')
    return new Map([...rootValue].map(([key, yamlValue]) => [toJsonKey(key, yamlValue.line), toSetting(yamlValue)]))
  } catch (error) {
    throw error instanceof YamlSyntaxError ? new OperationError(`line ${error.line}: ${error.message}`) : error
  }
}

function toSetting(yamlValue: LoadedYaml): unknown {
  const { line, value } = yamlValue
  if (value === null) throw new YamlSyntaxError(line, 'the installer refuses a setting without a value; remove it')
  if (typeof value === 'number')
    throw new YamlSyntaxError(line, 'the installer refuses a number with a decimal point; put it in quotes')
  if (typeof value === 'bigint') return String(value)
  return typeof value === 'string' ? fromStoredText(value) : toJsonValue(yamlValue)
}

function fromStoredText(settingText: string): unknown {
  if (settingText === 'true' || settingText === 'false') return settingText === 'true'
  try {
    return /^\s*[[{]/.test(settingText) ? JSON.parse(settingText, keepIntegersExact) : settingText
  } catch {
    return settingText
  }
}

const keepIntegersExact = (_key: string, jsonValue: unknown, { source = '' }: { source?: string } = {}): unknown =>
  /^-?\d+$/.test(source) ? BigInt(source) : jsonValue

function toJsonValue({ line, value }: LoadedYaml): unknown {
  if (value === yamlDate) throw new YamlSyntaxError(line, 'the installer refuses a date; put it in quotes')
  if (typeof value === 'number' && !Number.isFinite(value))
    throw new YamlSyntaxError(line, "JSON can't hold .inf or .nan; put it in quotes")
  if (Array.isArray(value)) return value.map(toJsonValue)
  if (!(value instanceof Map)) return value
  return Object.fromEntries([...value].map(([key, entry]) => [toJsonKey(key, entry.line), toJsonValue(entry)]))
}

function toJsonKey(yamlKey: YamlScalar, lineNumber: number): string {
  if (yamlKey !== yamlDate && typeof yamlKey !== 'number') return String(yamlKey)
  throw new YamlSyntaxError(lineNumber, 'a key is a date or a number with a decimal point; put it in quotes')
}
