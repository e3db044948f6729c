// A compact set of 32-bit hashes. Hash collisions can cause false positives.

const SMALLEST = 1024

export class HashSet {
  /** Open addressing, at most half full. 0 marks a free slot, so the hash 0 is stored as 1. */
  #slots = new Uint32Array(SMALLEST)
  #hashCount = 0

  /** Returns false if it was there already. */
  add(hash: number): boolean {
    if (this.#hashCount * 2 >= this.#slots.length) this.#grow()
    const slotIndex = this.#slotOf(hash || 1)
    if (this.#slots[slotIndex] !== 0) return false
    this.#hashCount++
    this.#slots[slotIndex] = hash || 1
    return true
  }

  has(hash: number): boolean {
    return this.#slots[this.#slotOf(hash || 1)] !== 0
  }

  get size(): number {
    return this.#hashCount
  }

  delete(hash: number): void {
    const slots = this.#slots
    const slotMask = slots.length - 1
    const freed = this.#slotOf(hash || 1)
    if (slots[freed] === 0) return
    slots[freed] = 0
    this.#hashCount--
    // A search ends at a free slot, so the hashes behind this one are placed again.
    for (let index = (freed + 1) & slotMask; slots[index] !== 0; index = (index + 1) & slotMask) {
      const moved = slots[index] ?? 0
      slots[index] = 0
      slots[this.#slotOf(moved)] = moved
    }
  }

  /** Empties the set and frees its memory. */
  clear(): void {
    this.#slots = new Uint32Array(SMALLEST)
    this.#hashCount = 0
  }

  /** The slot of the hash, or the free one where it belongs. */
  #slotOf(hash: number): number {
    const slots = this.#slots
    const slotMask = slots.length - 1
    let slotIndex = hash & slotMask
    while (slots[slotIndex] !== 0 && slots[slotIndex] !== hash) slotIndex = (slotIndex + 1) & slotMask
    return slotIndex
  }

  #grow(): void {
    const oldSlots = this.#slots
    this.#slots = new Uint32Array(2 * oldSlots.length)
    for (const hash of oldSlots) if (hash !== 0) this.#slots[this.#slotOf(hash)] = hash
  }
}
