// Reads protocol buffers without a schema (protobuf.dev/programming-guides/encoding).
import { ByteCursor } from './cursor.ts'
import { type FilePosition, ReplicatedLogDamageError } from './damage.ts'

/** One field as it was encoded. `bits` are little-endian. */
type WireField =
  | { readonly fieldNumber: number; readonly kind: 'varint'; readonly value: bigint }
  | { readonly fieldNumber: number; readonly kind: 'bytes'; readonly value: Uint8Array }
  | { readonly fieldNumber: number; readonly kind: 'fixed64' | 'fixed32'; readonly fixedBytes: Uint8Array }

/** A message's fields in the order in which they were written. `name` and `location` are used in errors. */
export class ProtobufMessage {
  readonly name: string
  readonly location: FilePosition
  readonly #fields: readonly WireField[]

  /**
   * Splits the bytes into fields.
   * @throws ReplicatedLogDamageError if the bytes are not a sequence of fields
   */
  constructor(bytes: Uint8Array, messageName: string, filePosition: FilePosition) {
    this.name = messageName
    this.location = filePosition
    this.#fields = readFields(bytes, messageName, filePosition)
  }

  /** Returns a varint field. If it occurs several times, the last value wins, as in proto2. */
  varint(fieldNumber: number): bigint | undefined {
    return this.#all(fieldNumber)
      .map(field => (field.kind === 'varint' ? field.value : this.#wrongKind(field, 'a varint')))
      .at(-1)
  }

  double(fieldNumber: number): number | undefined {
    return this.#all(fieldNumber)
      .map(field => (field.kind === 'fixed64' ? field.fixedBytes : this.#wrongKind(field, 'a double')))
      .map(doubleBytes => new DataView(doubleBytes.buffer, doubleBytes.byteOffset, 8).getFloat64(0, true))
      .at(-1)
  }

  bytes(fieldNumber: number): Uint8Array | undefined {
    return this.#allBytes(fieldNumber).at(-1)
  }

  text(fieldNumber: number): string | undefined {
    const fieldBytes = this.bytes(fieldNumber)
    return fieldBytes && Buffer.from(fieldBytes).toString('utf8')
  }

  texts(fieldNumber: number): string[] {
    return this.#allBytes(fieldNumber).map(fieldBytes => Buffer.from(fieldBytes).toString('utf8'))
  }

  /** Returns a nested message. If the field occurs several times, the parts are merged, as in proto2. */
  message(fieldNumber: number, fieldName: string): ProtobufMessage | undefined {
    const encodedParts = this.#allBytes(fieldNumber)
    return encodedParts.length === 0
      ? undefined
      : new ProtobufMessage(Buffer.concat(encodedParts), `${this.name}.${fieldName}`, this.location)
  }

  messages(fieldNumber: number, fieldName: string): ProtobufMessage[] {
    return this.#allBytes(fieldNumber).map(
      (fieldBytes, index) => new ProtobufMessage(fieldBytes, `${this.name}.${fieldName}[${index}]`, this.location),
    )
  }

  required<T>(fieldValue: T | undefined, fieldName: string): T {
    if (fieldValue === undefined)
      throw new ReplicatedLogDamageError(this.location, `${this.name}: the required field ${fieldName} is missing`)
    return fieldValue
  }

  requiredText(fieldNumber: number, fieldName: string): string {
    return this.required(this.text(fieldNumber), fieldName)
  }

  requiredMessage(fieldNumber: number, fieldName: string): ProtobufMessage {
    return this.required(this.message(fieldNumber, fieldName), fieldName)
  }

  #all(fieldNumber: number): WireField[] {
    return this.#fields.filter(field => field.fieldNumber === fieldNumber)
  }

  #allBytes(fieldNumber: number): Uint8Array[] {
    return this.#all(fieldNumber).map(field => (field.kind === 'bytes' ? field.value : this.#wrongKind(field, 'bytes')))
  }

  #wrongKind(field: WireField, expectedKind: string): never {
    throw new ReplicatedLogDamageError(
      this.location,
      `${this.name}: field ${field.fieldNumber} is a ${field.kind}, ${expectedKind} was expected`,
    )
  }
}

function readFields(bytes: Uint8Array, messageName: string, filePosition: FilePosition): WireField[] {
  const cursor = new ByteCursor(bytes, filePosition)
  const fields: WireField[] = []
  while (!cursor.done) {
    const fieldTag = cursor.count()
    const fieldNumber = Math.floor(fieldTag / 8)
    if (fieldNumber === 0) throw new ReplicatedLogDamageError(filePosition, `${messageName}: a field has the number 0`)
    fields.push(readField(fieldNumber, fieldTag % 8, cursor, messageName, filePosition))
  }
  return fields
}

function readField(fieldNo: number, type: number, cursor: ByteCursor, name: string, position: FilePosition): WireField {
  switch (type) {
    case 0:
      return { fieldNumber: fieldNo, kind: 'varint', value: cursor.varint() }
    case 1:
      return { fieldNumber: fieldNo, kind: 'fixed64', fixedBytes: cursor.take(8) }
    case 2:
      return { fieldNumber: fieldNo, kind: 'bytes', value: cursor.prefixed() }
    case 5:
      return { fieldNumber: fieldNo, kind: 'fixed32', fixedBytes: cursor.take(4) }
    default:
      throw new ReplicatedLogDamageError(position, `${name}: field ${fieldNo} has the unknown wire type ${type}`)
  }
}
