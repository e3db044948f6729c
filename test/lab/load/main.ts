// Runs on a host of the lab, for load.ts. Usage: main.ts ADDRESS PORT (load JSON | read PATH | list PATH | write JSON)
import { Client } from './client.ts'
import type { Znode } from './record.ts'
import { writeUntil } from './writer.ts'

const [address = '', port, verb, argument = ''] = process.argv.slice(2)
const client = await Client.open(address, Number(port))

async function read(top: string): Promise<readonly (readonly [string, Znode])[]> {
  const znodes: [string, Znode][] = []
  const paths = (await client.children('/')).filter(path => path === top)
  const visit = async (path: string) => {
    znodes.push([path, await client.read(path)])
    const children = await client.children(path)
    paths.push(...children)
  }
  while (paths.length > 0) await Promise.all(paths.splice(-200).map(visit))
  return znodes
}

if (verb === 'load') {
  const stop = new AbortController()
  process.on('SIGTERM', () => stop.abort())
  await writeUntil(stop.signal, client, JSON.parse(argument))
} else if (verb === 'list') {
  console.log(JSON.stringify(await client.children(argument)))
  await client.close()
} else {
  console.log(JSON.stringify(await (verb === 'read' ? read(argument) : client.write(JSON.parse(argument)))))
  await client.close()
}
