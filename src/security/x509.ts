import { setImmediate } from "node:timers/promises";
import type { library } from "./x509-library.ts";

type X509 = typeof library;

let loaded: Promise<X509> | undefined;

/** Loads the X.509 library lazily, which saves 9 MB on an idle worker. */
export function x509(): Promise<X509> {
  return (loaded ??= load());
}

/** Loading blocks the event loop for up to 100 ms, so the caller continues in another turn. */
async function load(): Promise<X509> {
  const module = await import("./x509-library.ts");
  await setImmediate();
  return module.library;
}
