// A drill's server has a network of its own. That needs namespaces, so it runs where a lab can.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { labUnavailable } from '../../lab/lab.ts'
import { startDrillServer } from '../../unit/backup/verify/drill-server.ts'
import { ensembleUnavailable } from '../../unit/clients/zookeeper/ensemble.ts'
import { scratch } from '../../unit/formats/zookeeper/run-hot-copy.ts'
import { connectors, pathWithOnly, whyNoConnectors } from '../../utils/connectors.ts'
import { unless } from '../../utils/needs.ts'

describe("a drill's server", unless(labUnavailable({ s3: false }) ?? ensembleUnavailable ?? whyNoConnectors), () => {
  afterEach(() => void vi.unstubAllEnvs())

  test.each(connectors)('is reached with %s, and others on the machine cannot connect to it', async connector => {
    vi.stubEnv('PATH', pathWithOnly(connector))

    const { readAsStranger } = await startDrillServer()

    await expect(readAsStranger()).rejects.toThrow('ECONNREFUSED')
  })

  test('is not started where nothing could reach it', async () => {
    vi.stubEnv('PATH', pathWithOnly('nothing'))

    await expect(startDrillServer()).rejects.toThrow("neither socat nor Nmap's ncat is installed")
  })

  test('has a relay that says why it fails', async () => {
    const { server } = await startDrillServer()
    const programs = scratch()
    writeFileSync(join(programs, 'nsenter'), '#!/bin/sh\necho "nsenter: not allowed" >&2; exit 1\n', { mode: 0o755 })
    vi.stubEnv('PATH', `${programs}:${process.env.PATH}`)

    await expect(server.dial()).rejects.toThrow('nsenter: not allowed')
  })
})
