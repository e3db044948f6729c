// Mesos' stream of events is read whole, wherever the network cuts it.
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { eventsIn } from './http-api.ts'

test('events are the same wherever their bytes are cut', async () => {
  const bytes = Buffer.from('20\n{"type":"HEARTBEAT"}14\n{"name":\n"é"}')

  for (let cut = 0; cut <= bytes.length; cut++) {
    const events = await Readable.from(eventsIn(Readable.from([bytes.subarray(0, cut), bytes.subarray(cut)]))).toArray()
    expect(events).toEqual([{ type: 'HEARTBEAT' }, { name: 'é' }])
  }
})
