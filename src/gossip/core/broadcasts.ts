interface Broadcast {
  /** A newer broadcast with the same key replaces this one. */
  readonly key: string;
  readonly message: Uint8Array;
  sentCount: number;
}

/** A message is sent this many times log10 of the cluster size. Source: memberlist. */
const RETRANSMIT_MULTIPLIER = 4;
const MAX_QUEUED = 4096;
/** Size in bytes of a message's length field in a compound packet. */
const OVERHEAD = 2;

/**
 * Queue of messages for all members. Each member retransmits a message a limited number of times.
 */
export class Broadcasts {
  #queue: Broadcast[] = [];

  get isEmpty(): boolean {
    return this.#queue.length === 0;
  }

  add(key: string, message: Uint8Array): void {
    this.#queue = this.#queue.filter((each) => each.key !== key);
    // Evict the oldest message, which has been sent most often.
    if (this.#queue.length >= MAX_QUEUED) this.#queue.shift();
    this.#queue.push({ key, message, sentCount: 0 });
  }

  /** Returns the least-sent messages that fit in `bytes`, and counts the transmission. */
  take(bytes: number, memberCount: number): readonly Uint8Array[] {
    const limit = RETRANSMIT_MULTIPLIER * Math.ceil(Math.log10(memberCount + 1));
    const batch: Uint8Array[] = [];
    let remainingBytes = bytes;
    for (const each of [...this.#queue].sort((a, b) => a.sentCount - b.sentCount)) {
      if (each.message.length + OVERHEAD > remainingBytes || batch.length === 255) continue;
      remainingBytes -= each.message.length + OVERHEAD;
      each.sentCount++;
      batch.push(each.message);
    }
    this.#queue = this.#queue.filter(({ sentCount }) => sentCount < limit);
    return batch;
  }
}
