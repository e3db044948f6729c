// A hash table from paths to numbers. It stores only hashes, so the caller compares the paths.

const SMALLEST = 1024

export class PathIndex {
  /** Pairs of hash and number, at most two thirds full. The number 0 marks a free slot. */
  #slots = new Uint32Array(2 * SMALLEST)
  #slotMask = SMALLEST - 1
  #entryCount = 0

  get size(): number {
    return this.#entryCount
  }

  /** Returns the first slot to probe. Continue with `next` until `number` returns 0. */
  first(hash: number): number {
    return hash & this.#slotMask
  }

  next(slot: number): number {
    return (slot + 1) & this.#slotMask
  }

  number(slot: number): number {
    return this.#slots[2 * slot + 1] ?? 0
  }

  hash(slot: number): number {
    return this.#slots[2 * slot] ?? 0
  }

  /** Adds an entry. `znodeHandle` must not be in the table yet. */
  add(znodeHandle: number, hash: number): void {
    if (this.#entryCount * 3 >= (this.#slotMask + 1) * 2) this.#grow()
    this.#put(znodeHandle, hash)
    this.#entryCount++
  }

  /**
   * Removes an entry, which must be in the table. Later entries are shifted back, so that no search stops at the gap.
   */
  remove(znodeHandle: number, hash: number): void {
    let gapSlot = this.first(hash)
    while (this.number(gapSlot) !== znodeHandle) gapSlot = this.next(gapSlot)
    for (let slot = this.next(gapSlot); this.number(slot) !== 0; slot = this.next(slot)) {
      // An entry may move into the gap unless its probe sequence starts after the gap.
      const probeDistance = (slot - this.first(this.hash(slot))) & this.#slotMask
      if (probeDistance < ((slot - gapSlot) & this.#slotMask)) continue
      this.#set(gapSlot, this.number(slot), this.hash(slot))
      gapSlot = slot
    }
    this.#set(gapSlot, 0, 0)
    this.#entryCount--
  }

  #put(znodeHandle: number, hash: number): void {
    let slot = this.first(hash)
    while (this.number(slot) !== 0) slot = this.next(slot)
    this.#set(slot, znodeHandle, hash)
  }

  #set(slot: number, znodeHandle: number, hash: number): void {
    this.#slots[2 * slot] = hash
    this.#slots[2 * slot + 1] = znodeHandle
  }

  #grow(): void {
    const oldSlots = this.#slots
    this.#slots = new Uint32Array(2 * oldSlots.length)
    this.#slotMask = oldSlots.length - 1
    for (let pairOffset = 0; pairOffset < oldSlots.length; pairOffset += 2) {
      const znodeHandle = oldSlots[pairOffset + 1] ?? 0
      if (znodeHandle !== 0) this.#put(znodeHandle, oldSlots[pairOffset] ?? 0)
    }
  }
}
