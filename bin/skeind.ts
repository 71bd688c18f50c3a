#!/usr/bin/env node
import { setMaxListeners } from "node:events";
import { errorCodeOf } from "../src/base/errors.ts";
import { stopFreezing } from "../src/base/object/deep-freeze.ts";
import { SKEIN_VERSION } from "../src/base/version.ts";
import { daemonCommand } from "../src/node/config/daemon-options.ts";
import { describeFailure, runDaemon } from "../src/node/run-daemon.ts";
import { printFatalError } from "../src/system/real/log.ts";
import { keepYoungGenerationSmall } from "../src/system/real/young-generation.ts";

// Many loops and streams share one abort signal, which would trigger Node's leak warning.
setMaxListeners(0);
stopFreezing();
keepYoungGenerationSmall();
// A hung disk blocks four threads, which name lookups need too.
process.env["UV_THREADPOOL_SIZE"] ??= "12";

/** Exit status for invalid options. The systemd unit does not restart the daemon after it. */
const USAGE_ERROR = 64;

const stop = new AbortController();
// A reload request must not end a daemon that is still starting.
process.on("SIGHUP", () => undefined);
process.once("SIGINT", () => stop.abort());
process.once("SIGTERM", () => stop.abort());

try {
  // Tasks of the process engine get a minimal login environment, not the daemon's.
  const { PATH = "/usr/local/bin:/usr/bin:/bin", HOME = "/", LANG = "C.UTF-8" } = process.env;
  await daemonCommand(SKEIN_VERSION, async (options, config) => {
    const mode = config?.values["release-volumes"];
    if (mode !== "run" && mode !== "check")
      return runDaemon(options, { PATH, HOME, LANG }, stop.signal, config);
    const { runRelease } = await import("../src/node/standby/release-command.ts");
    return runRelease(mode, options, (line) => process.stdout.write(`${line}\n`), stop.signal);
  })
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : USAGE_ERROR))
    .parseAsync();
  process.exit(0);
} catch (error) {
  printFatalError(`skeind: ${describeFailure(error)}\n`);
  process.exit(errorCodeOf(error) === "invalidArgument" ? USAGE_ERROR : 1);
}
