// Gives a new machine the programs, user, unit and settings of a member.

import { resolve } from 'node:path/posix'
import { refusedError } from '../../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import type { RunAs } from '../../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { hasScriptStarted, probeNodeScript, runNodeScriptOrThrow } from '../../../cluster/context/node-script.ts'
import { parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import { inspectMemberHost } from '../../../cluster/discovery/zookeeper/ensemble.ts'
import { listClassPath } from '../../../cluster/ensemble/processes.ts'
import { getMemberStartScriptPath, installUnitForHandStartedServer } from '../../../cluster/ensemble/stand-in-unit.ts'
import type { InstallationCopy } from '../../../plan/actions/membership.ts'
import type { NodeName } from '../../../plan/types.ts'
import { nodePathSchema } from '../../../plan/values.ts'
import { readClassPath } from '../inspect-server.ts'
import { getCommandVariables, getServerVariables } from '../server-scripts.ts'
import { getServer, runMaskedScript, sendCommandSecrets, uploadToOwnFolder } from '../steps.ts'

const describeScript = readScript(import.meta, 'scripts/describe-installation.sh')
const installScript = readScript(import.meta, 'scripts/install.sh')
const packScript = readScript(import.meta, 'scripts/pack.sh')
const unpackScript = readScript(import.meta, 'scripts/unpack.sh')

export interface DonorInstallation {
  /** Without the programs. */
  readonly copy: InstallationCopy
  /** Empty if a package has installed them. */
  readonly programPaths: readonly string[]
  /** What else its start needs and is not copied, such as Java and its agents. */
  readonly otherFiles: readonly string[]
  /** A machine that has this file has the programs. */
  readonly zookeeperJarPath: string
}

const keyFilePatterns = ['*.jks', '*.p12', '*.pfx', '*.pem', '*.key', '*.keytab', '*jaas*.conf']
const secretFileKeyPattern = /(Store\.(location|passwordPath)|ssl\.(key|trust)Store|\.auth\.login\.config)$/

/** @throws DcosctlError REFUSED */
export async function inspectDonor(ctx: ClusterContext, donor: NodeName): Promise<DonorInstallation> {
  const donorMember = getEnsembleMember(ctx, donor)
  const { runAs: runAsUser, unit = '', config, dataDir, dataLogDir = dataDir } = donorMember
  const { process, settings, properties = new Map<string, string>() } = await inspectMemberHost(ctx, donor)
  if (!process) throw refusedError(`${runAsUser} runs no ZooKeeper on ${donor}.`)
  const toPath = (pathOrFileUrl: string): string => resolve(process.cwd, pathOrFileUrl.replace(/^=?(file:)?/, ''))
  // Kafka has its jars in libs.
  const installFolder = readClassPath(process)?.home.replace(/\/libs$/, '') ?? ''
  const logFolders = [...properties].flatMap(([propKey, value]) => (/\.logs?\.dir$/.test(propKey) ? toPath(value) : []))
  const commandLinePaths = process.argv
    .filter(javaArgument => /^(-javaagent:|-D(?!.*\.(log|out|pid)$)|\/\S*\/java$)/.test(javaArgument))
    .flatMap(javaArgument => javaArgument.split(/[=:,]/).filter(argumentPart => argumentPart.startsWith('/')))
  const { getValue, getValues } = parseKeyValues(
    await runScriptOrThrow(await ctx.hosts.host(donor), 'looking at its installation', describeScript, {
      runAs: 'root',
      variables: { unit, config, home: installFolder, user: runAsUser, mentioned: commandLinePaths.join('\n') },
      args: [dataDir, dataLogDir, process.cwd, ...logFolders].filter(folderToCreate => folderToCreate !== '/'),
      timeoutMs: 60_000,
    }),
  )
  const programPaths = getValues('program')
  const copiedPaths = [...programPaths, ...getValues('setting'), ...getValues('unit')]
  const otherFiles = getValues('required')
    .map(toPath)
    .filter(requiredPath => !copiedPaths.some(copiedPath => `${requiredPath}/`.startsWith(`${copiedPath}/`)))
  const secretFilePaths = [...properties, ...settings].flatMap(
    ([settingKey, settingValue]) => (secretFileKeyPattern.test(settingKey) && settingValue) || [],
  )
  const foldersToCreate = [...new Set(getValues('folder'))].map(folderLine => {
    const [mode = '', owner, ...pathParts] = folderLine.split(' ')
    return { path: pathParts.join(' '), owner: owner === runAsUser ? 'user' : 'root', mode: mode.slice(-3) } as const
  })
  const linkTarget = getValue('link')
  const copy = {
    folders: foldersToCreate.toSorted((a, b) => a.path.length - b.path.length),
    ...(linkTarget && { link: { path: installFolder, target: linkTarget } }),
    files: [...new Set(getValues('setting')), ...(unit ? [] : [getMemberStartScriptPath(donorMember)])],
    unitFiles: [...new Set(getValues('unit'))].filter(unitFilePath => !getValues('setting').includes(unitFilePath)),
    requiredFiles: [...new Set(secretFilePaths.map(toPath))],
  }
  const allPaths = [
    ...programPaths,
    ...otherFiles,
    ...foldersToCreate.map(({ path }) => path),
    ...copy.files,
    ...copy.unitFiles,
    ...copy.requiredFiles,
  ]
  const oddPath = allPaths.find(path => !nodePathSchema.safeParse(path).success)
  if (oddPath) throw refusedError(`ZooKeeper on ${donor} uses ${oddPath}, whose name dcosctl can't put into a plan.`)
  const jarPath =
    getValue('jar') ??
    listClassPath(process).find(entry => /(zookeeper(-[\d.]+)?\.jar|(zookeeper|kafka)\/\*)$/.test(entry))
  return { copy, programPaths, otherFiles, zookeeperJarPath: jarPath ? toPath(jarPath.replace(/\*$/, '')) : config }
}

export const installZookeeperHandler: ActionHandler<'install-zookeeper'> = {
  probe: probeNodeScript,
  async perform(action, ctx, stepContext) {
    const { node } = action
    const maskSecrets = await sendCommandSecrets(ctx, node, stepContext)
    const installScriptText = withVariables(installScript, {
      ...getServerVariables(getServer(ctx, node)),
      ...getCommandVariables(action),
    })
    await runMaskedScript(ctx, { node, script: installScriptText, label: 'installation' }, stepContext, maskSecrets)
    return 'the command has ended with exit 0'
  },
}

export const copyInstallationHandler: ActionHandler<'copy-installation'> = {
  /** A script that has ended is followed once more, since a server without a unit then gets one. */
  async probe(action, ctx, stepContext) {
    const probeResult = await probeNodeScript(action, ctx, stepContext)
    return probeResult === 'in-place' ? 'under-way' : probeResult
  },
  async perform({ node, donor, copy }, ctx, stepContext) {
    const newMember = getEnsembleMember(ctx, node)
    const { runAs: runAsUser, dataDir, config } = newMember
    const [tarPath, unitArchivePath] = [`${dcosctlDataDirOnNode}/installation.tar`, `${dcosctlDataDirOnNode}/unit.tar`]
    const transferFiles = async (paths: readonly string[], runAs: RunAs, archivePath: string): Promise<void> => {
      const variables = { excluded: (runAs === 'root' ? [] : [...keyFilePatterns, ...copy.requiredFiles]).join('\n') }
      const packOptions = { purpose: 'packing its installation', runAs, variables, args: paths, idleTimeoutMs: 120_000 }
      await uploadToOwnFolder(
        ctx,
        node,
        archivePath,
        await (await ctx.hosts.host(donor)).stream(packScript, packOptions),
        stepContext,
      )
    }
    if (!(await hasScriptStarted(ctx, node, stepContext))) {
      await transferFiles(copy.files, { user: runAsUser }, tarPath)
      await transferFiles(copy.unitFiles, 'root', unitArchivePath)
    }
    const unpackScriptText = withVariables(unpackScript, {
      ...{ user: runAsUser, dataDir, archive: tarPath, unitArchive: unitArchivePath, unit: getServer(ctx, node).unit },
      ...{ link: copy.link?.path ?? '', linkTarget: copy.link?.target ?? '' },
      folders: copy.folders.map(({ path, owner, mode }) => `${path} ${owner} ${mode}`).join('\n'),
      files: copy.files.join('\n'),
      unitFiles: copy.unitFiles.join('\n'),
    })
    await runNodeScriptOrThrow(ctx, { node, script: unpackScriptText, label: 'unpacking' }, stepContext)
    if (newMember.unit === undefined)
      await installUnitForHandStartedServer(await ctx.hosts.host(node), newMember, config, undefined)
    return `${node} has the installation of ${donor}`
  },
}
