// Parses a flag that takes a zxid.
import { usageError } from '../../base/errors.ts'

/**
 * Parses a zxid. The 0x prefix is required to avoid confusion: file names use hex without it, and mntr uses decimal.
 * @throws DcosctlError USAGE
 */
export function parseZxidFlag(flag: string, text: string | undefined): bigint | undefined {
  if (text === undefined) return undefined
  if (/^0x[0-9a-f]{1,16}$/i.test(text)) return BigInt(text)
  throw usageError(`--${flag} ${text} is not a zxid. Write it in hexadecimal, such as 0x20000028f.`)
}
