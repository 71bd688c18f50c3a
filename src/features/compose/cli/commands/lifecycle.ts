import { defineCommand } from "../../../../cli/command.ts";
import { countFlag, switchFlag } from "../../../../cli/flags/flag.ts";
import { PROJECT_FLAGS, TAKE_LOCK_FLAG } from "../project-flags.ts";
import { changeState } from "./change-state.ts";

const SHARED = { usage: "[OPTIONS] [SERVICE...]", arity: { least: 0, most: Infinity } };

const FLAGS = { ...PROJECT_FLAGS, takeLock: TAKE_LOCK_FLAG };

const timeout = countFlag(
  "timeout",
  "Refuse if a service's stop_grace_period is shorter than this",
  {
    short: "t",
    takes: "seconds",
  },
);

export const stop = defineCommand({
  ...SHARED,
  name: "stop",
  summary: "Stop services until the next start or up",
  details:
    "Stops each service before those that it depends on. Volumes and settings remain, but the " +
    "containers and their logs are removed. A scheduled job starts no further runs.",
  examples: [
    ["skein compose stop web worker", "Keep them away from the database during a restore"],
  ],
  seeAlso: ["skein compose start   start them again"],
  flags: { ...FLAGS, timeout },
  run: (context, flags, keys) => changeState(context, "stop", flags, keys),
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
    waitTimeout: countFlag("wait-timeout", "Stop waiting after this many seconds", {
      takes: "seconds",
    }),
  },
  run: (context, flags, keys) => changeState(context, "start", flags, keys),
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
    timeout,
  },
  run: (context, flags, keys) => changeState(context, "restart", flags, keys),
});
