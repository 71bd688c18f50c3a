import type * as X509 from "@peculiar/x509";

let loaded: Promise<typeof X509> | undefined;

/** Loads the X.509 library lazily, which saves 9 MB on an idle worker. */
export function x509(): Promise<typeof X509> {
  loaded ??= import("reflect-metadata").then(() => import("@peculiar/x509"));
  return loaded;
}
