// Reads protocol buffers without a schema (protobuf.dev/programming-guides/encoding).
import { ByteCursor } from './cursor.ts'
import { type FilePosition, ReplicatedLogDamageError } from './damage.ts'

/** One field as it was encoded. `bits` are little-endian. */
type WireField =
  | { readonly number: number; readonly kind: 'varint'; readonly value: bigint }
  | { readonly number: number; readonly kind: 'bytes'; readonly value: Uint8Array }
  | { readonly number: number; readonly kind: 'fixed64' | 'fixed32'; readonly bits: Uint8Array }

/** A message's fields in the order in which they were written. `name` and `location` are used in errors. */
export class ProtobufMessage {
  readonly name: string
  readonly location: FilePosition
  readonly #fields: readonly WireField[]

  /**
   * Splits the bytes into fields.
   * @throws ReplicatedLogDamageError if the bytes are not a sequence of fields
   */
  constructor(bytes: Uint8Array, name: string, position: FilePosition) {
    this.name = name
    this.location = position
    this.#fields = readFields(bytes, name, position)
  }

  /** Returns a varint field. If it occurs several times, the last value wins, as in proto2. */
  varint(number: number): bigint | undefined {
    return this.#all(number)
      .map(field => (field.kind === 'varint' ? field.value : this.#wrongKind(field, 'a varint')))
      .at(-1)
  }

  double(number: number): number | undefined {
    return this.#all(number)
      .map(field => (field.kind === 'fixed64' ? field.bits : this.#wrongKind(field, 'a double')))
      .map(bits => new DataView(bits.buffer, bits.byteOffset, 8).getFloat64(0, true))
      .at(-1)
  }

  bytes(number: number): Uint8Array | undefined {
    return this.#allBytes(number).at(-1)
  }

  text(number: number): string | undefined {
    const bytes = this.bytes(number)
    return bytes && Buffer.from(bytes).toString('utf8')
  }

  texts(number: number): string[] {
    return this.#allBytes(number).map(bytes => Buffer.from(bytes).toString('utf8'))
  }

  /** Returns a nested message. If the field occurs several times, the parts are merged, as in proto2. */
  message(number: number, name: string): ProtobufMessage | undefined {
    const parts = this.#allBytes(number)
    return parts.length === 0
      ? undefined
      : new ProtobufMessage(Buffer.concat(parts), `${this.name}.${name}`, this.location)
  }

  messages(number: number, name: string): ProtobufMessage[] {
    return this.#allBytes(number).map(
      (bytes, index) => new ProtobufMessage(bytes, `${this.name}.${name}[${index}]`, this.location),
    )
  }

  required<T>(value: T | undefined, field: string): T {
    if (value === undefined)
      throw new ReplicatedLogDamageError(this.location, `${this.name}: the required field ${field} is missing`)
    return value
  }

  requiredText(number: number, name: string): string {
    return this.required(this.text(number), name)
  }

  requiredMessage(number: number, name: string): ProtobufMessage {
    return this.required(this.message(number, name), name)
  }

  #all(number: number): WireField[] {
    return this.#fields.filter(field => field.number === number)
  }

  #allBytes(number: number): Uint8Array[] {
    return this.#all(number).map(field => (field.kind === 'bytes' ? field.value : this.#wrongKind(field, 'bytes')))
  }

  #wrongKind(field: WireField, expectedKind: string): never {
    throw new ReplicatedLogDamageError(
      this.location,
      `${this.name}: field ${field.number} is a ${field.kind}, ${expectedKind} was expected`,
    )
  }
}

function readFields(bytes: Uint8Array, name: string, position: FilePosition): WireField[] {
  const cursor = new ByteCursor(bytes, position)
  const fields: WireField[] = []
  while (!cursor.done) {
    const tag = cursor.count()
    const number = Math.floor(tag / 8)
    if (number === 0) throw new ReplicatedLogDamageError(position, `${name}: a field has the number 0`)
    fields.push(readField(number, tag % 8, cursor, name, position))
  }
  return fields
}

function readField(number: number, type: number, cursor: ByteCursor, name: string, position: FilePosition): WireField {
  switch (type) {
    case 0:
      return { number, kind: 'varint', value: cursor.varint() }
    case 1:
      return { number, kind: 'fixed64', bits: cursor.take(8) }
    case 2:
      return { number, kind: 'bytes', value: cursor.prefixed() }
    case 5:
      return { number, kind: 'fixed32', bits: cursor.take(4) }
    default:
      throw new ReplicatedLogDamageError(position, `${name}: field ${number} has the unknown wire type ${type}`)
  }
}
