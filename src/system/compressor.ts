/** Raw deflate (RFC 1951), off the event loop. */
export interface Compressor {
  deflate(data: Uint8Array): Promise<Uint8Array>;
  /** Returns undefined for invalid data, and as soon as the result exceeds `maxBytes`. */
  inflate(data: Uint8Array, maxBytes: number): Promise<Uint8Array | undefined>;
}
