import type { ApiToken } from "../../model/generated/types.ts";

/** What a token listener needs from its node. Both methods throw `unavailable` on a worker. */
export interface TokenAccess {
  /** Implemented by the manager's `TokenChecker`. */
  readonly checker: () => {
    check(name: string, hash: string, signal: AbortSignal): Promise<ApiToken>;
    previews(token: ApiToken, signal: AbortSignal): Promise<readonly string[]>;
    watch(token: ApiToken, end: () => void): () => void;
  };
  /** Returns the listener's key and chain in PEM, as the same object until they are renewed. */
  readonly keyPair: () => Promise<{ readonly key: string; readonly cert: string }>;
}
