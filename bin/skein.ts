#!/usr/bin/env node
import { fileURLToPath } from "node:url";
import { loadScript } from "../src/system/real/cached-script.ts";

await loadScript(fileURLToPath(new URL("cli.js", import.meta.url))).run();
