// The S3 store on real servers besides Ceph.
import { afterAll, describe } from 'vitest'
import { addSkippedTest, keepsThePromisesOfAStore } from '../unit/store/conformance.ts'
import { minios, seaweedfs, startRealServer } from '../unit/store/real-servers.ts'
import { keepsThePromisesOfS3 } from '../unit/store/s3-conformance.ts'
import { condaMissing } from '../utils/conda.ts'
import { unless } from '../utils/needs.ts'

const servers = [
  // It lists uploads only by their whole key (minio/minio#20989), and removes stale ones itself after a day.
  ...minios.map(program => ({ program, kmsKey: 'arn:aws:kms:k1', listsUploads: false })),
  { program: seaweedfs, makesMissingBuckets: true, sortsWholeKeys: false },
]

for (const { program, ...traits } of servers) {
  const missing = condaMissing(program)
  describe(program.name, unless(missing), async () => {
    if (missing) return addSkippedTest()
    const server = await startRealServer(program)
    afterAll(() => server.stop())
    const { fresh } = await keepsThePromisesOfS3(program.name, server, {
      ...traits,
      conditionInVersionedBucket: 'honoured',
    })
    keepsThePromisesOfAStore(program.name, fresh, traits)
  })
}
