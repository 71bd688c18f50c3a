/** Time seam: real in production, virtual in simulations. */
export interface Clock {
  /** Monotonic time with an arbitrary origin. Use it for all intervals. */
  monotonicMs(): number;
  /** Unix time, which may jump. Use it for certificates and displayed timestamps. */
  wallMs(): number;
  /** Resolves after `ms`, or early if `signal` aborts. Callers must check the signal afterwards. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  /** Calls `wake` after `ms`. Returns a function that cancels the timer. */
  after(ms: number, wake: () => void): () => void;
}
