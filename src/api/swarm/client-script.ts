import { readFile } from "node:fs/promises";
import { sends } from "../description/operation.ts";
import type { ApiRoute } from "../http/request.ts";

/** Every kind of installation has this bundle. `loadScript` describes its form. */
const BUNDLE = new URL("../../../bin/cli.js", import.meta.url);
const CONTENT_TYPE = "text/javascript";

/**
 * Runs as CommonJS and as a module, whichever a `package.json` above the file selects.
 * Without `--`, Node.js would read a command's `--env-file` as its own. A shell passes the dashes,
 * because Alpine's `env` has no `-S`.
 */
const START = '#!/bin/sh\n":" //; exec node -- "$0" "$@"\n"use strict";\nconst main = ';
const END = `
const url = process.getBuiltinModule("url").pathToFileURL(process.argv[1]).href;
main(process.getBuiltinModule("module").createRequire(url), url);
`;

/** Gives a pipeline the command of the cluster's own release, without a registry. */
export const CLIENT_SCRIPT_ROUTE: ApiRoute = {
  method: "GET",
  path: "/skein/cli",
  access: "read system",
  summary: "Get the `skein` command as one file, without the commands that install hosts.",
  answers: sends("A script for Node.js.", CONTENT_TYPE),
  handle: async () => {
    const text = START + (await readFile(BUNDLE, "utf8")) + END;
    return { kind: "text", text, contentType: CONTENT_TYPE, headers: {} };
  },
};
