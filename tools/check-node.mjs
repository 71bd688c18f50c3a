/** Stops an installation on an unsupported Node.js. Uses only syntax that old versions can parse. */
import { readFileSync } from "node:fs";

const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const [major, minor] = process.versions.node.split(".").map(Number);

/** Supports the forms `^MAJOR.MINOR` and `>=MAJOR.MINOR`. */
function satisfies(range) {
  const [leastMajor, leastMinor] = range.match(/\d+/g).map(Number);
  return major === leastMajor ? minor >= leastMinor : major > leastMajor && range.includes(">=");
}

if (!engines.node.split("||").some(satisfies)) {
  console.error(`Skein needs Node.js ${engines.node}, but this is ${process.version}`);
  process.exit(1);
}
