// Hosts that differ in how they can make a TCP connection.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { bashWithoutTcp } from './bash-without-tcp.ts'

export const connectors = ['bash', 'socat', 'ncat'] as const
type Connector = (typeof connectors)[number] | 'nothing'

export const whyNoConnectors: string | undefined = ['socat', 'ncat'].some(program => spawnSync(program, ['-h']).error)
  ? 'socat or ncat is not installed'
  : undefined

/** Writes programs that hide all other ways to connect, once the folder is first in PATH. */
export function leaveOnly(connector: Connector, folder: string): void {
  if (connector !== 'bash') writeFileSync(join(folder, 'bash'), bashWithoutTcp(), { mode: 0o755 })

  for (const program of ['socat', 'ncat'].filter(name => name !== connector))
    writeFileSync(join(folder, program), '#!/bin/sh\nexit 127\n', { mode: 0o755 })
}

/** Returns a PATH with only this way to connect. */
export function pathWithOnly(connector: Connector): string {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-connector-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  leaveOnly(connector, folder)
  return `${folder}:${process.env.PATH}`
}
