// Started by skeind while a task with `skein.at-most-one` runs: watchdog DIRECTORY DOCKER_SOCKET
// Also for the pause of a backup: watchdog --pause DOCKER_SOCKET LIMIT_MS CONTAINER...
import { runPause } from "../src/worker/watchdog/run-pause.ts";
import { WATCHDOG_TITLE } from "../src/worker/watchdog/host-watchdog.ts";
import { runWatchdog } from "../src/worker/watchdog/run-watchdog.ts";

const [directory = "", socketPath = ""] = process.argv.slice(2);
const stop = new AbortController();
for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => stop.abort());
process.on("SIGHUP", () => undefined);
process.title = WATCHDOG_TITLE;

if (directory === "--pause") {
  // The daemon closes this pipe when it is done, or dies.
  process.stdin
    .on("error", () => undefined)
    .on("close", () => stop.abort())
    .resume();
  const output = process.stdout.on("error", () => undefined);
  process.exit(await runPause(process.argv.slice(3), (text) => output.write(text), stop.signal));
}
await runWatchdog(directory, socketPath, stop.signal);
process.exit(0);
