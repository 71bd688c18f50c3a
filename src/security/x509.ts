import { setImmediate } from "node:timers/promises";
import type * as X509 from "@peculiar/x509";

let loaded: Promise<typeof X509> | undefined;

/** Loads the X.509 library lazily, which saves 9 MB on an idle worker. */
export function x509(): Promise<typeof X509> {
  return (loaded ??= load());
}

/** Loading blocks the event loop for about 60 ms, so the caller continues in another turn. */
async function load(): Promise<typeof X509> {
  await import("reflect-metadata");
  const library = await import("@peculiar/x509");
  await setImmediate();
  return library;
}
