#!/usr/bin/env node
import { setMaxListeners } from "node:events";
import { stopFreezing } from "../src/base/object/deep-freeze.ts";
import { errorCodeOf } from "../src/base/errors.ts";
import { daemonCommand } from "../src/node/daemon-options.ts";
import { runDaemon } from "../src/node/run-daemon.ts";
import { describeFailure } from "../src/node/failure.ts";
import { SKEIN_VERSION } from "../src/base/version.ts";
import { printFatalError } from "../src/system/real/log.ts";

// One signal ends many loops and streams: that is no leak.
setMaxListeners(0);
stopFreezing();

/** Exit status for options that no restart can make right. The systemd unit does not start the daemon again. */
const USAGE_ERROR = 64;

const stop = new AbortController();
process.once("SIGINT", () => stop.abort());
process.once("SIGTERM", () => stop.abort());

try {
  // Tasks of the process engine get what a login would give them, and nothing of the daemon's own.
  const { PATH = "/usr/local/bin:/usr/bin:/bin", HOME = "/", LANG = "C.UTF-8" } = process.env;
  await daemonCommand(SKEIN_VERSION, (options) =>
    runDaemon(options, { PATH, HOME, LANG }, stop.signal),
  )
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : USAGE_ERROR))
    .parseAsync();
  process.exit(0);
} catch (error) {
  printFatalError(`skeind: ${describeFailure(error)}\n`);
  process.exit(errorCodeOf(error) === "invalidArgument" ? USAGE_ERROR : 1);
}
