// The few requests that an application sends, for tests and the demo.
import { openBatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import type { EnsembleMember } from './ensemble.ts'

const createFlags = { persistent: 0, ephemeral: 1, sequential: 2 }

export async function connectAsApplication(members: readonly EnsembleMember[]) {
  const pipe = await openBatchClient({ endpoints: members, timeoutMs: 20_000 })
  const sync = () => pipe.call(opCodes.sync, 'sync', to => to.string('/'))
  return {
    /** Returns the path of the new znode. */
    async create(path: string, text = '', mode: keyof typeof createFlags = 'persistent'): Promise<string> {
      const body = await pipe.call(opCodes.create, `create ${path}`, to =>
        to
          .string(path)
          .buffer(Buffer.from(text))
          .int(1)
          .int(31)
          .string('world')
          .string('anyone')
          .int(createFlags[mode]),
      )
      return body.string()
    },
    set: (path: string, text: string) =>
      pipe.call(opCodes.setData, `set ${path}`, to => to.string(path).buffer(Buffer.from(text)).int(-1)),
    makeReadOnly: (path: string) =>
      pipe.call(opCodes.setAcl, `protect ${path}`, to =>
        to.string(path).int(1).int(17).string('world').string('anyone').int(-1),
      ),
    delete: (path: string) => pipe.call(opCodes.delete, `delete ${path}`, to => to.string(path).int(-1)),
    async get(path: string): Promise<string> {
      await sync()
      return String((await pipe.call(opCodes.getData, `get ${path}`, to => to.string(path).boolean(false))).buffer())
    },
    close: () => pipe.close(),
  }
}
