// Starts real S3 servers from conda-forge on loopback. As a program, it installs them.
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3'
import { until } from '../../lab/deadline.ts'
import { type CondaProgram, condaFolder, ensureConda } from '../../utils/conda.ts'
import type { S3Server } from './s3-conformance.ts'

export interface RealServer extends CondaProgram {
  command(address: string, folder: string): string
  readonly environment: Readonly<Record<string, string>>
}

const [accessKey, secretKey] = ['LABKEY', 'secret-of-this-test-server']
const port = 18_333

const minio = (version: string): RealServer => ({
  name: `MinIO-${version}`,
  packages: [`minio-server=${version}`],
  command: (address, folder) => `minio server --address ${address}:${port} ${folder}/data`,
  environment: {
    MINIO_ROOT_USER: accessKey,
    MINIO_ROOT_PASSWORD: secretKey,
    MINIO_KMS_SECRET_KEY: `k1:${Buffer.alloc(32, 1).toString('base64')}`,
    MINIO_BROWSER: 'off',
    MINIO_UPDATE: 'off',
  },
})

/** The last one that deletes only with Content-MD5, and the first that takes CRC32. */
export const minios = [minio('2024.12.18'), minio('2025.01.20')]

export const seaweedfs: RealServer = {
  name: 'SeaweedFS',
  packages: ['seaweedfs=4.18'],
  command: (address, folder) =>
    `weed server -dir=${folder} -ip=${address} -ip.bind=${address} -master.peers=none -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=200 -s3 -s3.port=${port}`,
  environment: { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey },
}

export async function startRealServer(server: RealServer): Promise<S3Server & { stop(): Promise<void> }> {
  const folder = await mkdtemp(join(tmpdir(), 'dcosctl-s3-'))
  // An address of its own, because SeaweedFS listens on many ports.
  const address = `127.83.${randomInt(256)}.${randomInt(1, 255)}`
  const [program = '', ...args] = server.command(address, folder).split(' ')
  const env = { PATH: process.env.PATH, HOME: folder, ...server.environment }
  const child = spawn(join(condaFolder(server), 'bin', program), args, { env, cwd: folder, stdio: 'ignore' })
  const ended = once(child, 'exit')
  const stop = async () => {
    child.kill('SIGKILL')
    await ended
    await rm(folder, { recursive: true, force: true })
  }
  const endpoint = `http://${address}:${port}`
  const credentials = { accessKeyId: accessKey, secretAccessKey: secretKey }
  const client = new S3Client({ endpoint, region: 'us-east-1', credentials })
  try {
    await until(`${server.name} to make a bucket`, 90, () =>
      client.send(new CreateBucketCommand({ Bucket: 'ready' })).catch(() => undefined),
    )
    return { endpoint, accessKey, secretKey, stop }
  } catch (error) {
    await stop()
    throw error
  } finally {
    client.destroy()
  }
}

if (import.meta.main) for (const server of [...minios, seaweedfs]) ensureConda(server, console.error)
