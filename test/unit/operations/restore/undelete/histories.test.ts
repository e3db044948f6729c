// @module-tag heavy
// After any history and a deletion, `--undelete` gives back the client's own record of those znodes.
import { describe, expect, test } from 'vitest'
import { newestRelease } from '../../../../lab/zookeeper-releases.ts'
import fc from '../../../../utils/fast-check.ts'
import { unless } from '../../../../utils/needs.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { type Client, openScene, type SeenZnode } from './scene.ts'

const write = fc.record({
  kind: fc.constantFrom('create', 'create', 'sequential', 'set', 'acl', 'delete', 'lock'),
  pick: fc.nat(),
  text: fc.string({ maxLength: 12 }),
})
type Write = typeof write extends fc.Arbitrary<infer T> ? T : never

const history = fc.record({
  before: fc.array(write, { minLength: 5, maxLength: 80, size: 'max' }),
  /** Each comes between two requests of the deletion. */
  during: fc.array(write, { maxLength: 6 }),
  batchSize: fc.constantFrom(1, 1, 7, 1000),
  keepsTop: fc.boolean(),
  writesElsewhere: fc.constantFrom(0, 120),
})

/** A client that notes what it writes, without asking the server. */
class RecordingClient {
  readonly record = new Map<string, SeenZnode>()
  readonly #client: Client
  #nameCount = 0

  constructor(client: Client) {
    this.#client = client
  }

  async create(path: string, data: string, mode: 'persistent' | 'sequential' | 'ephemeral' = 'persistent') {
    const created = await this.#client.create(path, data, mode)
    const parent = path.slice(0, path.lastIndexOf('/'))
    this.#update(parent, { counter: (this.record.get(parent)?.counter ?? 0) + 1 })
    if (mode === 'ephemeral') await this.#client.remove(created)
    else this.record.set(created, { data, perms: 31, counter: 0 })
  }

  /** @param paths those that it may write to, the top first */
  async write({ kind, pick, text }: Write, paths: readonly string[]): Promise<void> {
    const path = paths[pick % paths.length] ?? ''
    const child = `${path}/n${this.#nameCount++}-`
    if (kind === 'create') return this.create(child, text)
    if (kind === 'sequential') return this.create(child, text, 'sequential')
    if (kind === 'lock') return this.create(child, text, 'ephemeral')
    if (kind === 'set') return this.#client.set(path, text).then(() => this.#update(path, { data: text }))
    if (kind === 'acl') return this.#protect(path, pick)
    if (path === paths[0] || this.record.keys().some(other => other.startsWith(`${path}/`))) return undefined
    await this.#client.remove(path)
    this.record.delete(path)
  }

  async #protect(path: string, pick: number): Promise<void> {
    // Without the right to administer, an ACL is final, and a restore must set it last.
    const perms = pick % 2 === 0 ? 15 : 31
    await this.#client.setPerms(path, perms)
    this.#update(path, { perms })
  }

  #update(path: string, change: Partial<SeenZnode>): void {
    const znode = this.record.get(path)
    if (znode) this.record.set(path, { ...znode, ...change })
  }
}

describe.each(['3.4.14', newestRelease] as const)('on %s', release => {
  test('the deleted znodes come back with their data, ACLs and counters', unless(ensembleUnavailable), async () => {
    const { connect, inSession, undelete } = await openScene(release)
    await inSession(({ create }) => create('/other'))
    let runCount = 0

    const property = fc.asyncProperty(history, async ({ before, during, batchSize, keepsTop, writesElsewhere }) => {
      const top = `/app${runCount++}`
      const [writer, deleter] = [await connect(), await connect()]
      const application = new RecordingClient(writer)
      const { record } = application
      await application.create(top, 'top')
      await application.create(`${top}/first`, '')
      const listWritable = (kind: Write['kind']) =>
        [...record].flatMap(([path, { perms }]) => (kind === 'acl' && perms !== 31 ? [] : path))
      for (const each of before)
        if (listWritable(each.kind).length > 0) await application.write(each, listWritable(each.kind))
      await application.create(`${top}/last`, '')

      const pending = [...record.keys()]
        .toSorted()
        .toReversed()
        .slice(0, keepsTop ? -1 : undefined)
      const lateWrites = during.filter(({ kind }) => kind === 'set' || kind === 'lock')
      while (pending.length > 0) {
        const batch = pending.splice(0, batchSize)
        await (batchSize === 1 ? deleter.remove(batch[0] ?? '') : deleter.removeInMulti(batch))
        const lateWrite = lateWrites.pop()
        if (lateWrite && pending.length > 0) await application.write(lateWrite, pending)
      }
      for (let count = 0; count < writesElsewhere; count++) await writer.set('/other', `${count}`)

      await undelete(top)

      const restored = await writer.read(top)
      // A parent that has stayed counts the children that the restore creates, too.
      if (keepsTop) expect(restored.get(top)?.counter).toBeGreaterThanOrEqual(record.get(top)?.counter ?? 0)
      if (keepsTop) for (const znodes of [restored, record]) znodes.delete(top)
      expect(restored).toEqual(record)
      await Promise.all([writer.close(), deleter.close()])
    })
    await fc.assert(property, { numRuns: Number(process.env.HISTORIES ?? 12) })
  })
})
