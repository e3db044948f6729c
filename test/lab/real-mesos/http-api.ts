// What Mesos' APIs for schedulers and executors share: calls as JSON, and events in one endless answer.
// Source: apache/mesos docs/{scheduler-http-api,executor-http-api,recordio}.md.
import { type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { type Json, objectAt, parseJson, textAt } from '../services/json.ts'

interface CallOptions {
  readonly headers?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
}

/** Throws unless Mesos accepts it. */
export async function call(url: string, body: Json, { headers, signal }: CallOptions = {}): Promise<IncomingMessage> {
  const types = { 'Content-Type': 'application/json', Accept: 'application/json' }
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(
      url,
      { method: 'POST', agent: false, headers: { ...types, Connection: 'keep-alive', ...headers }, signal },
      resolve,
    )
      .on('error', reject)
      .end(JSON.stringify(body))
  })
  if (answer.statusCode === 202) return answer.resume()
  if (answer.statusCode === 200) return answer
  throw new Error(`${url} answered ${textAt(body, 'type')} with ${answer.statusCode}: ${await text(answer)}`)
}

/** RecordIO: before each event stands a line with its length in bytes. */
export async function* eventsIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<Json> {
  let rest = Buffer.alloc(0)
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk])
    while (rest.includes('\n')) {
      const start = rest.indexOf('\n') + 1
      const end = start + Number(rest.toString('ascii', 0, start))
      if (rest.length < end) break
      yield parseJson(rest.toString('utf8', start, end))
      rest = rest.subarray(end)
    }
  }
}

/** Mesos wraps each id: `{ "task_id": { "value": "…" } }`. */
export const idAt = (message: Json | undefined, name: string): string => textAt(objectAt(message, name), 'value')
