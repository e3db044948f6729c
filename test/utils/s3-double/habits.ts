// Switches that make the double behave like particular servers and buckets. README.md has their sources.
import { invalid, Refusal } from './refusal.ts'
import type { Operation, Route } from './route.ts'

interface Asked extends Route {
  readonly headers: ReadonlyMap<string, string>
  readonly overwrites: boolean
}

const notImplemented = (status: number) =>
  new Refusal(status, 'NotImplemented', 'A header or query you provided requested a function that is not implemented.')
const denied = () => new Refusal(403, 'AccessDenied', 'Access Denied')
const isOneOf = (operation: Operation, ...some: readonly Operation[]) => some.includes(operation)

/** What each habit refuses. Where it also changes an answer, that operation asks for it. */
const refusals = {
  'deleting needs MD5': ({ operation, headers }) =>
    operation === 'DeleteObjects' &&
    !headers.has('content-md5') &&
    new Refusal(400, 'MissingContentMD5', 'Missing required header for this request: Content-Md5.'),
  'no CRC32': ({ headers }) =>
    [...headers.keys()].some(name => name.includes('checksum')) &&
    new Refusal(400, 'InvalidArgument', "Unsupported header 'x-amz-checksum-crc32' received for this API call."),
  'deletes one by one': ({ operation }) => operation === 'DeleteObjects' && notImplemented(400),
  'no continuation tokens': () => false,
  'no ListObjectsV2': ({ operation }) => operation === 'ListObjectsV2' && notImplemented(501),
  'no conditional writes': ({ headers }) => headers.has('if-none-match') && notImplemented(501),
  'default retention': ({ operation, headers }) =>
    isOneOf(operation, 'PutObject', 'UploadPart') &&
    !headers.has('content-md5') &&
    !headers.has('x-amz-checksum-crc32') &&
    invalid(
      'Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters',
    ),
  'locks are hidden': ({ operation }) => operation === 'GetObjectRetention' && denied(),
  'demands encryption': ({ operation, headers }) =>
    isOneOf(operation, 'PutObject', 'CreateMultipartUpload') &&
    !headers.has('x-amz-server-side-encryption') &&
    denied(),
  'demands KMS': ({ operation, headers }) =>
    isOneOf(operation, 'PutObject', 'CreateMultipartUpload') &&
    headers.get('x-amz-server-side-encryption') !== 'aws:kms' &&
    denied(),
  'own storage classes': () => false,
  'no path style': ({ isPathStyle }) =>
    isPathStyle && new Refusal(403, 'SecondLevelDomainForbidden', 'Please use virtual hosted style to access.'),
  'bucket lock': ({ operation, overwrites }) =>
    (isOneOf(operation, 'DeleteObjects', 'DeleteObject') || (operation === 'PutObject' && overwrites)) &&
    new Refusal(409, 'ObjectLockedByBucketPolicy', 'The object is locked by the bucket policy.'),
  'read only': ({ operation }) =>
    !isOneOf(operation, 'GetObject', 'HeadObject', 'ListObjectsV2', 'ListObjects') && denied(),
} satisfies Record<string, (asked: Asked) => Refusal | false>

export type Habit = keyof typeof refusals

/** @throws Refusal */
export function refuseByHabit(habits: ReadonlySet<Habit>, asked: Asked): void {
  for (const habit of habits) {
    const refusal = refusals[habit](asked)
    if (refusal) throw refusal
  }
}
