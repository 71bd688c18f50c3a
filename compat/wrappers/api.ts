/** Defaults for arguments that released callers omit. */
import type { passUpgrade } from "../../src/api/engine/upgrade.ts";
import { mapArguments, renamed } from "../wrap.ts";

export function wrapPassUpgrade(current: typeof passUpgrade): typeof passUpgrade {
  return mapArguments(current, (target, incoming, client, head, signal, fallback) => [
    renamed(target, "way", "transport"),
    incoming,
    client,
    head,
    signal,
    fallback &&
      (async () => {
        const other = await fallback();
        return other && renamed(other, "way", "transport");
      }),
  ]);
}
