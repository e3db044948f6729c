// An app that is slow to start: after so many seconds, it answers every request on its first port with 200.
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'

const [seconds = '0'] = process.argv.slice(2)
await sleep(Number(seconds) * 1000)
createServer((_, response) => response.end('ready\n')).listen(Number(process.env.PORT0))
