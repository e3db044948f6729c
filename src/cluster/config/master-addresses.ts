// Gives masters new addresses in the cluster file, and changes no other byte of it.

import { isIPv4 } from 'node:net'
import { isScalar, parseDocument } from 'yaml'
import { errorMessage, OperationError, refusedError, usageError } from '../../base/errors.ts'
import { openForRewrite } from '../../base/files/rewrite.ts'
import { formatFullList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { NodeName } from '../../plan/types.ts'
import { getClusterFileText, parseClusterFile } from './load.ts'
import type { ClusterFile } from './schema.ts'

export interface EditedClusterFile {
  readonly file: ClusterFile
  readonly oldAddresses: readonly string[]
  /** The sentence for the plan. */
  readonly planNote: string
  save(): Promise<void>
}

/**
 * Returns the cluster file with the new addresses, or undefined if it has them already. Nothing is written yet.
 * @param newAddressFlags those of `--new-address`: `m1=10.0.0.5`, also several with commas between them
 * @throws DcosctlError USAGE; REFUSED if the file can't be rewritten
 */
export async function changeMasterAddresses(
  { path, file }: { readonly path: string; readonly file: ClusterFile },
  newAddressFlags: readonly string[],
): Promise<EditedClusterFile | undefined> {
  const newAddressByMaster = parseNewAddresses(newAddressFlags, file)
  const addressChanges = file.masters.flatMap(({ name, address: oldAddress }, masterIndex) => {
    const newAddress = newAddressByMaster.get(name) ?? oldAddress
    return newAddress === oldAddress ? [] : [{ name, index: masterIndex, from: oldAddress, to: newAddress }]
  })
  if (addressChanges.length === 0) return undefined
  const oldFileText = getClusterFileText(file)
  const openIfUnchanged = async () => {
    const writableFile = await openForRewrite(path)
    if (writableFile.text !== oldFileText) throw new OperationError('it has just changed, or is not plain UTF-8')
    return writableFile
  }
  const refuse = (error: unknown): never => {
    throw refusedError(
      `The new addresses can't be written to ${path}: ${errorMessage(error)}.`,
      'change the cluster file yourself, or a copy of it, and leave out --new-address',
    )
  }
  await openIfUnchanged().catch(refuse)

  const yamlDocument = parseDocument(oldFileText)
  const newFileText = addressChanges.reduceRight((editedText, { name, index, to }) => {
    const addrNode = yamlDocument.getIn(['masters', index, 'address'], true)
    if (!isScalar(addrNode) || !addrNode.range) return refuse(new OperationError(`the address of ${name} is an alias`))
    const quoteChar = /^['"]?/.exec(oldFileText.slice(addrNode.range[0]))?.[0]
    return editedText.slice(0, addrNode.range[0]) + quoteChar + to + quoteChar + editedText.slice(addrNode.range[1])
  }, oldFileText)
  const newFileParseResult = parseClusterFile(newFileText)
  if ('findings' in newFileParseResult)
    throw usageError(
      `With --new-address, the cluster file is wrong: ${newFileParseResult.findings.map(problem => `${problem.path} ${problem.message}`).join('; ')}.`,
    )
  const oldAddresses = addressChanges.map(({ from }) => from)
  const { masters, ...otherSettings } = newFileParseResult.file
  const ipsElsewhere = JSON.stringify([otherSettings, masters.map(({ host, jump }) => [host, jump])]).split(/[^\d.]/)
  const staleIp = oldAddresses.find(oldAddress => ipsElsewhere.includes(oldAddress))
  if (staleIp) refuse(new OperationError(`it has ${staleIp} in another place too, such as \`host\` or \`jump\``))
  return {
    file: newFileParseResult.file,
    oldAddresses,
    planNote: `In ${path}, ${formatFullList(addressChanges.map(({ name, from, to }) => `${name} moves from ${from} to ${to}`))}. Change any other copy of that file yourself.`,
    async save() {
      await openIfUnchanged()
        .then(({ save }) => save(newFileText))
        .catch(refuse)
    },
  }
}

function parseNewAddresses(flagValues: readonly string[], { masters }: ClusterFile): ReadonlyMap<NodeName, string> {
  const masterNames = masters.map(({ name }) => name)
  const newAddressByMaster = new Map<NodeName, string>()
  for (const nameEqualsAddress of flagValues.flatMap(flagValue => flagValue.split(','))) {
    const [masterName = '', newAddress = '', ...extraParts] = nameEqualsAddress.trim().split('=')
    if (!masterNames.includes(masterName) || !isIPv4(newAddress) || extraParts.length > 0)
      throw usageError(
        `--new-address ${nameEqualsAddress} is not a master's name and an IPv4 address. The masters are ${formatFullList(masterNames)}.`,
        suggest`for example:  --new-address ${masterNames[0] ?? 'MASTER'}=10.0.5.11`,
      )
    if (newAddressByMaster.has(masterName)) throw usageError(`--new-address names ${masterName} twice.`)
    newAddressByMaster.set(masterName, newAddress)
  }
  return newAddressByMaster
}
