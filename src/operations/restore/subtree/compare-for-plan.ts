// Compares a subtree for its plan, with the rules of the applications that own it.

import { DcosctlError, nothingChanged } from '../../../base/errors.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import type { BackedUpZnode } from '../../../clients/zookeeper/walk/read-znodes.ts'
import { findMemberLists, withCurrentMembers } from '../../../cluster/dcos/member-lists.ts'
import { readSchedulerZnode } from '../../../cluster/dcos/scheduler-znodes.ts'
import { isOfOtherSdkService } from '../../../cluster/dcos/volumes.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { isAtOrBelow } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import type { SchedulerZnode } from '../../../plan/volumes.ts'
import type { KnownInstallation } from '../applications/application.ts'
import type { ApplicationsAssessment, ZookeeperRestoreFacts } from '../applications/assess.ts'
import { knownApplications } from '../applications/index.ts'
import { addUnreadableZnodes, addWalkedZnode, readEnclosingInstallations } from '../applications/read-znodes.ts'
import { ApplicationZnodeCollector, toZnodeData } from '../applications/znodes.ts'
import { getDiffEntryPath, type SubtreeRestoreModeAndCutoff } from './compare.ts'
import { readDesiredData } from './desired-data.ts'
import { type DesiredSubtree, editDesiredSubtree, rebasePath } from './desired-subtree.ts'
import { describeCreations } from './preview.ts'
import { compareSubtree, type SubtreeComparison } from './reconcile-subtree.ts'

export class SubtreePlanComparer {
  /** Those of the backup, at the paths that they would have. */
  readonly schedulerZnodes: SchedulerZnode[] = []
  readonly #sourcePath: string
  readonly #targetPath: string
  readonly #backupZnodes: ApplicationZnodeCollector

  constructor({ path: sourcePath, into }: Pick<SubtreeRestore, 'path' | 'into'>) {
    this.#sourcePath = sourcePath
    this.#targetPath = into
    this.#backupZnodes = this.#createCollector()
  }

  /** Takes every znode of the backup, since an application's rules may need those beside the subtree. */
  readonly seeBackedUpZnode = (znodeKey: string, readBackedUpZnode: () => BackedUpZnode): void => {
    const rebasedPath = this.#toTargetPath(znodeKeyToPath(znodeKey))
    if (rebasedPath === undefined || isOfOtherSdkService(rebasedPath, this.#targetPath)) return
    const schedulerZnode = readSchedulerZnode(rebasedPath, () => readBackedUpZnode().data)
    if (schedulerZnode) this.schedulerZnodes.push(schedulerZnode)
    this.#backupZnodes.add(rebasedPath, () => {
      const { data, lifetime, createdCount } = readBackedUpZnode()
      return { ...toZnodeData(data), isEphemeral: lifetime === 'ephemeral', mtimeMs: 0, counter: createdCount }
    })
  }

  /** Takes znodes that were made of the backup's. */
  seeDesiredSubtree({ znodes }: DesiredSubtree): this {
    for (const { data, kind, ...znode } of znodes.values())
      this.seeBackedUpZnode(znode.path, () => ({ ...znode, data: readDesiredData(data), lifetime: kind }))
    return this
  }

  /** @throws DcosctlError REFUSED */
  async compare(
    client: BatchClient,
    desired: DesiredSubtree,
    modeAndCutoff: SubtreeRestoreModeAndCutoff,
    assess: (facts: ZookeeperRestoreFacts) => Promise<ApplicationsAssessment>,
    dcos?: { readonly builtIns: ReadonlyMap<string, KnownInstallation>; readonly masterAddresses: readonly string[] },
  ): Promise<SubtreeComparison & { readonly applications: ApplicationsAssessment }> {
    const liveZnodes = this.#createCollector()
    const unedited = await compareSubtree(client, desired, modeAndCutoff, live => addWalkedZnode(liveZnodes, live))
    addUnreadableZnodes(liveZnodes, unedited.unreadablePaths)
    await readEnclosingInstallations(client, this.#targetPath, liveZnodes)
    const { creates, acls, counters, removes, liveTree } = unedited.difference
    const changedPaths = [...creates, ...acls, ...counters].map(change => znodeKeyToPath(getDiffEntryPath(change)))
    const applicationsAssessment = await assess({
      backup: this.#backupZnodes,
      liveTrees: [liveZnodes],
      installationById: dcos?.builtIns ?? new Map(),
      root: this.#targetPath,
      mode: modeAndCutoff.mode,
      isToOtherPath: this.#sourcePath !== this.#targetPath,
      changedPaths: modeAndCutoff.mode === 'merge' ? changedPaths : undefined,
      deletions: {
        deletedPaths: removes.map(({ path }) => znodeKeyToPath(path)),
        ephemeralPaths: [...liveTree.sessionByEphemeralPath.keys()].map(znodeKeyToPath),
      },
    }).catch((error: unknown) => {
      if (!(error instanceof DcosctlError) || error.code !== 'REFUSED') throw error
      throw error.withState([describeCreations(unedited.difference), nothingChanged])
    })
    const readData = (path: string) => readDesiredData(desired.znodes.get(path)?.data ?? null)
    const znodeEdits = dcos
      ? withCurrentMembers(applicationsAssessment.edits, findMemberLists(readData), dcos.masterAddresses)
      : applicationsAssessment.edits
    const applications = { ...applicationsAssessment, edits: znodeEdits }
    if (!znodeEdits) return { ...unedited, applications }
    const { difference } = await compareSubtree(client, editDesiredSubtree(desired, znodeEdits), modeAndCutoff)
    // The notes name what the first look saw, so a mirror may delete nothing newer.
    return { ...unedited, difference: { ...difference, liveTree }, applications }
  }

  #createCollector(): ApplicationZnodeCollector {
    const top = this.#targetPath
    return new ApplicationZnodeCollector(knownApplications, root => isAtOrBelow(root, top) || isAtOrBelow(top, root))
  }

  /** In a copy, only the subtree itself counts. */
  #toTargetPath(backedUpZnodePath: string): string | undefined {
    if (this.#sourcePath === this.#targetPath) return backedUpZnodePath
    if (!isAtOrBelow(backedUpZnodePath, this.#sourcePath)) return undefined
    return rebasePath(backedUpZnodePath, this.#sourcePath, this.#targetPath)
  }
}
