/** Preloaded into skeind. Appends each engine request to the file in this module's `?file=`. */
import { subscribe } from "node:diagnostics_channel";
import { openSync, writeSync } from "node:fs";
import type { ClientRequest } from "node:http";

const file = openSync(new URL(import.meta.url).searchParams.get("file") ?? "", "a");

subscribe("http.client.request.start", (message) => {
  const { method, path } = (message as { readonly request: ClientRequest }).request;
  const route = path.replace(/^\/v[\d.]+|\?.*/g, "").replace(/^(\/\w+)\/.+\//, "$1/*/");
  writeSync(file, `${method} ${route}\n`);
});
