// Every launcher starts this with `node --`. Otherwise Node.js takes a command's --env-file for its own, and empties a pipe.
import { fileURLToPath } from "node:url";
import { loadScript } from "../src/system/real/cached-script.ts";

await loadScript(fileURLToPath(new URL("cli.js", import.meta.url))).run();
