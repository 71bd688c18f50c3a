/** Stops an installation on an unsupported Node.js. Uses only syntax that old versions can parse. */
import { readFileSync } from "node:fs";

const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

if (parseInt(process.versions.node, 10) < Number(engines.node.replace(">=", ""))) {
  console.error(`Skein needs Node.js ${engines.node}, but this is ${process.version}`);
  process.exit(1);
}
