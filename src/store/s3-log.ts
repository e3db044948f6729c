// Writes each S3 request, including retries, to the debug log. URLs and headers are left out.
import type { S3Client } from '@aws-sdk/client-s3'
import { formatErrorForLog, logOperation } from '../base/debug-log.ts'

interface Answered {
  readonly $metadata?: { readonly httpStatusCode?: number }
}

export function logS3Requests(client: S3Client, bucket: string): void {
  client.middlewareStack.add(
    (next, { commandName = '' }) =>
      async args => {
        const { Key, Prefix } = args.input as { readonly Key?: string; readonly Prefix?: string }
        const purpose = `${commandName.replace(/Command$/, '')} ${Key ?? Prefix ?? ''}`.trim()
        const startedAt = performance.now()
        const log = (result: string) => logOperation({ kind: 'store', node: bucket, purpose }, startedAt, result)
        try {
          const result = await next(args)
          log(String(result.output.$metadata.httpStatusCode))
          return result
        } catch (error) {
          const status = (error as Answered | undefined)?.$metadata?.httpStatusCode
          log(status === undefined ? formatErrorForLog(error) : `${status}, ${formatErrorForLog(error)}`)
          throw error
        }
      },
    { step: 'finalizeRequest', priority: 'low' },
  )
}
