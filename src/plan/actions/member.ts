// Schemas of the actions that restart and upgrade the members of an ensemble.
import { z } from 'zod'
import type { Immutable } from '../types.ts'
import {
  installationPathSchema,
  installCommandSchema,
  nodeNameSchema,
  nodePathSchema,
  sha512Schema,
  singleLineSchema,
  zooCfgLineSchema,
  zookeeperVersionSchema,
  zxidSchema,
} from '../values.ts'
import { declareAction, describeCommand, detail, type Line } from './declare.ts'

/** A release of ZooKeeper: a URL without credentials, or an absolute path on the control host. */
const pinnedArchiveSchema = z.strictObject({ source: singleLineSchema, sha512: sha512Schema })
export type PinnedArchive = Immutable<z.infer<typeof pinnedArchiveSchema>>

/** A change of the programs in `home`, which is a link to a versioned folder, or a plain folder. */
export const programSwitchSchema = z.strictObject({
  home: installationPathSchema,
  isLink: z.boolean(),
  /** Each version, and the folder that has its programs. In a plain `home`, only while it is not the one in use. */
  from: z.strictObject({ version: zookeeperVersionSchema, folder: installationPathSchema }),
  to: z.strictObject({ version: zookeeperVersionSchema, folder: installationPathSchema }),
})
export type ProgramSwitch = Immutable<z.infer<typeof programSwitchSchema>>

const node = nodeNameSchema
const staging = { archive: pinnedArchiveSchema, programs: programSwitchSchema }
const zooCfgLines = z.array(zooCfgLineSchema)

export const settingKeySchema = z.string().regex(/^\w[\w.-]{0,200}$/)
/** `null` if zoo.cfg does not have the key. */
export const settingValueSchema = z
  .string()
  .regex(/^[ -~]*$/)
  .nullable()
export const settingChangesSchema = z.array(
  z.strictObject({ key: settingKeySchema, from: settingValueSchema, to: settingValueSchema }),
)
export type SettingChange = Immutable<z.infer<typeof settingChangesSchema>>[number]

export const isDataFolderKey = (zooCfgKey: string): boolean => zooCfgKey === 'dataDir' || zooCfgKey === 'dataLogDir'
const dataFoldersSchema = z.strictObject({ dataDir: nodePathSchema, dataLogDir: nodePathSchema })
const dataMoveSchema = z.strictObject({ from: dataFoldersSchema, to: dataFoldersSchema })
export type DataMove = Immutable<z.infer<typeof dataMoveSchema>>

/** A member's next start: with these edits of its settings, and these programs. A rehearsal brings their `archive`. */
export const memberTrialSchema = z.strictObject({
  node,
  lines: zooCfgLines.exactOptional(),
  changes: settingChangesSchema.exactOptional(),
  logback: z.boolean().exactOptional(),
  programs: programSwitchSchema.exactOptional(),
  archive: pinnedArchiveSchema.exactOptional(),
  /** The folders into which its data will move. */
  newFolders: z.array(nodePathSchema).exactOptional(),
  /** That start is a boot's. */
  beforeBoot: z.literal(true).exactOptional(),
})
export type MemberTrial = Immutable<z.infer<typeof memberTrialSchema>>

const describeArchive = ({ source, sha512 }: PinnedArchive): readonly Line[] => [
  source,
  detail(`sha512 ${sha512.slice(0, 32)}…`),
]

export const memberActionSchemas = [
  declareAction('restart-member', { node }).withTraits({ recordsFacts: true }),
  /** Stops the only server if it has come back with an older zxid, so that no client builds on that. */
  declareAction('write-snapshot', { node }),
  declareAction('stop-empty-server', { node, zxid: zxidSchema }),
  /** Edits zoo.cfg, and restarts the server. Its data may move meanwhile. */
  declareAction('configure-member', {
    node,
    changes: settingChangesSchema,
    move: dataMoveSchema.exactOptional(),
  }).withTraits({
    describe: action => [
      action.move
        ? 'stop the server, copy its data, edit zoo.cfg, and start it'
        : 'edit zoo.cfg, and restart the server',
      ...action.changes.map(({ key, to }) => detail(to === null ? `remove ${key}` : `set ${key}=${to}`)),
    ],
    recordsFacts: true,
  }),
  /** Copies the archive to the member, verifies it there, and unpacks it beside the programs in use. */
  declareAction('stage-archive', { node, ...staging }).withTraits({
    describe: action => [
      ...describeArchive(action.archive),
      `verify it, and unpack it into ${action.programs.to.folder}`,
    ],
  }),
  /** Runs a step on the member that stops nothing, and leaves nothing behind. */
  declareAction('rehearse-member', { node, staging: z.strictObject(staging).exactOptional() }).withTraits({
    describe: action =>
      action.staging ? [...describeArchive(action.staging.archive), 'unpack it; then clean up'] : [],
  }),
  /** Stops the server, switches its programs, and starts it. */
  declareAction('switch-programs', { node, programs: programSwitchSchema }).withTraits({
    describe: action => {
      const { home, isLink, from: oldPrograms, to: target } = action.programs
      return [
        'stop ZooKeeper, switch its programs, and start it',
        isLink ? `the link ${home} gets the target ${target.folder}` : `${home} gets the programs in ${target.folder}`,
        `the programs of ${oldPrograms.version} are kept in ${oldPrograms.folder}`,
      ]
    },
    recordsFacts: true,
  }),
  /** Stops the server, runs the operator's command as root, and starts it. A restart has no versions. */
  declareAction('run-install-command', {
    node,
    from: zookeeperVersionSchema.exactOptional(),
    to: zookeeperVersionSchema.exactOptional(),
    command: installCommandSchema,
    /** The seconds after which the command is ended, if there is a limit. */
    timeLimit: z.int().min(1).exactOptional(),
    /** Set for the only server, which is stopped if the step fails and it comes back with an older zxid. */
    keptZxid: zxidSchema.exactOptional(),
  }).withTraits({
    describe: action => describeCommand(action, 'stop ZooKeeper, ', ', and start it'),
    recordsFacts: true,
  }),
  /** Appends lines to zoo.cfg. With `logback`, also writes a logback.xml beside it if there is none. */
  declareAction('add-settings', { node, lines: zooCfgLines, logback: z.boolean() }).withTraits({
    describe: action => [
      ...action.lines.map(settingLine => `add ${settingLine}`),
      ...(action.logback ? ['write a logback.xml that prints from INFO on, if there is none'] : []),
    ],
  }),
  declareAction('remove-settings', { node, lines: zooCfgLines }).withTraits({
    describe: action => action.lines.map(settingLine => `remove ${settingLine}`),
  }),
] as const
