// Started by skeind while a task with `skein.at-most-one` runs: watchdog DIRECTORY DOCKER_SOCKET
import { WATCHDOG_TITLE } from "../src/worker/watchdog/host-watchdog.ts";
import { runWatchdog } from "../src/worker/watchdog/run-watchdog.ts";

const [directory = "", socketPath = ""] = process.argv.slice(2);
const stop = new AbortController();
for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => stop.abort());
process.on("SIGHUP", () => undefined);
process.title = WATCHDOG_TITLE;

await runWatchdog(directory, socketPath, stop.signal);
process.exit(0);
