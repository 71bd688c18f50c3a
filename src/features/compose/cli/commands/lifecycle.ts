import { defineCommand, refuse } from "../../../../cli/command.ts";
import { switchFlag, textFlag } from "../../../../cli/flags/flag.ts";
import {
  ACCEPTED,
  PROJECT_FLAGS,
  ROLLOUT_FLAGS,
  STOP_TIMEOUT_FLAG,
  TAKE_LOCK_FLAG,
} from "../project/project-flags.ts";
import { changeState } from "./change-state.ts";
import { withProgress } from "./output.ts";

const SHARED = { usage: "[OPTIONS] [SERVICE...]", arity: { least: 0, most: Infinity } };

const FLAGS = { ...PROJECT_FLAGS, takeLock: TAKE_LOCK_FLAG };

export const stop = defineCommand({
  ...SHARED,
  name: "stop",
  summary: "Stop services until the next start or up",
  details:
    "Stops each service before those that it depends on. Logs remain until the next start, which " +
    "creates new containers with the same volumes. A scheduled job starts no further runs. " +
    "The routes of a stopped service answer with a maintenance page.",
  examples: [
    ["skein compose stop web", "Put a site into maintenance"],
    ["skein compose stop web worker", "Keep them away from the database during a restore"],
  ],
  seeAlso: ["skein compose start   start them again"],
  flags: { ...FLAGS, timeout: STOP_TIMEOUT_FLAG },
  run: (context, flags, keys) => changeState(withProgress(context, flags), "stop", flags, keys),
});

export const kill = defineCommand({
  ...SHARED,
  name: "kill",
  summary: "Stop services without a grace period",
  details: "Acts like stop --timeout 0, so the services stay stopped until the next start or up.",
  examples: [["skein compose kill worker", "End a service that ignores its stop signal"]],
  seeAlso: ["skein compose stop   let the programs finish"],
  flags: {
    ...FLAGS,
    signal: textFlag("signal", "Only SIGKILL is supported", { short: "s", ...ACCEPTED }),
  },
  run: (context, { signal = "KILL", ...flags }, keys) => {
    const name = signal.toUpperCase().replace(/^SIG/, "");
    if (name !== "KILL" && name !== "9")
      refuse(
        `kill --signal ${signal} is not supported: use 'skein compose stop', or 'skein compose exec SERVICE kill -${name} 1'`,
      );
    return changeState(withProgress(context, flags), "stop", { ...flags, timeout: 0 }, keys);
  },
});

export const start = defineCommand({
  ...SHARED,
  name: "start",
  summary: "Start stopped services and their dependencies",
  details: "Uses the deployed settings, and waits until the services are ready.",
  examples: [["skein compose start", "Start all services"]],
  seeAlso: ["skein compose up   also apply changes in the files"],
  flags: {
    ...FLAGS,
    wait: switchFlag("wait", "Wait until the services are ready; always in effect"),
    waitTimeout: ROLLOUT_FLAGS.waitTimeout,
  },
  run: (context, flags, keys) => changeState(withProgress(context, flags), "start", flags, keys),
});

export const restart = defineCommand({
  ...SHARED,
  name: "restart",
  summary: "Replace the tasks of services",
  details:
    "Uses the deployed settings, in a rolling update. Includes the services that depend on these " +
    "with restart: true. A job runs again only if it is named.",
  examples: [["skein compose restart web", "Restart one service"]],
  seeAlso: ["skein compose up   apply changes in the files"],
  flags: {
    ...FLAGS,
    noDeps: switchFlag("no-deps", "Do not restart dependent services"),
    timeout: {
      ...STOP_TIMEOUT_FLAG,
      describe: "Refuse if a service's stop_grace_period is shorter than this",
    },
  },
  run: (context, flags, keys) => changeState(withProgress(context, flags), "restart", flags, keys),
});
