// Runs on a master: prints a subtree as JSON, or writes such a text from its input over what is there.
// Usage: subtree.ts SERVER read PATH, or subtree.ts SERVER write
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { listAt, parseJson, textAt } from '../../lab/services/json.ts'
import { ZookeeperSession } from '../../lab/services/zookeeper-session.ts'

const [server = '', verb, top = ''] = process.argv.slice(2)
const session = new ZookeeperSession([server], 10_000)
await once(session, 'connected')
if (verb === 'read') {
  const [paths, znodes] = [[top], [] as object[]]
  for (const path of paths) {
    znodes.push({ path, base64: await session.read(path, 'base64') })
    paths.push(...(await session.children(path)).map(name => `${path}/${name}`))
  }
  console.log(JSON.stringify({ znodes }))
} else
  for (const znode of listAt(parseJson(await text(process.stdin)), 'znodes'))
    await session.write(textAt(znode, 'path'), Buffer.from(textAt(znode, 'base64'), 'base64'))
await session.close()
