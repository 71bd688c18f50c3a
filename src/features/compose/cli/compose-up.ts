import { ok } from "../../../base/result.ts";
import { defineCommand, orRefuse, PLAN_FLAG, refuse } from "../../../cli/command.ts";
import { listFlag, switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import type { FlagTable, FlagValues } from "../../../cli/flags/parse-flags.ts";
import { LINE_FLAGS } from "./commands/logs.ts";
import { withProgress } from "./commands/output.ts";
import { readProject } from "./files/read-project.ts";
import { upProject } from "./up/up-project.ts";
import {
  ACCEPTED,
  IMAGE_FLAGS,
  PROJECT_FLAGS,
  ROLLOUT_FLAGS,
  STOP_TIMEOUT_FLAG,
  timeoutOf,
  TAKE_LOCK_FLAG,
} from "./project/project-flags.ts";
import { parseReplicas, withScales } from "../core/up/scale.ts";
import { refuseWindows } from "./up/laptop-hints.ts";
import type { ProxyChoice } from "./up/offer-proxy.ts";
import { withServices } from "../core/up/select-services.ts";

const ATTACHED = { heading: "For tests" };

const ATTACH_FLAGS = {
  abortOnExit: switchFlag(
    "abort-on-container-exit",
    "Print the logs until a container exits, then stop the services and exit with its code",
    ATTACHED,
  ),
  abortOnFailure: switchFlag(
    "abort-on-container-failure",
    "The same, but only for an exit code other than 0",
    ATTACHED,
  ),
  exitCodeFrom: textFlag(
    "exit-code-from",
    "Like --abort-on-container-exit, but exit with this service's code",
    { ...ATTACHED, takes: "service" },
  ),
  attach: listFlag("attach", "Print only this service's logs", ok<string>, ATTACHED),
  attachDependencies: switchFlag(
    "attach-dependencies",
    "Also print the logs of the named services' dependencies",
    ATTACHED,
  ),
  noAttach: listFlag("no-attach", "Do not print this service's logs", ok<string>, ATTACHED),
  noColor: { ...LINE_FLAGS.noColor, ...ATTACHED },
  raw: { ...LINE_FLAGS.raw, ...ATTACHED },
  timestamps: switchFlag("timestamps", "Show timestamps", ATTACHED),
  timeout: { ...STOP_TIMEOUT_FLAG, ...ATTACHED },
} as const;

const ABORTS = ["abortOnExit", "abortOnFailure", "exitCodeFrom"];
/** No flag of a row's first list can be used with one of its second. */
const CONFLICTS = [
  [ABORTS, ["detach", "wait", "plan"]],
  [["adopt"], [...ABORTS, "dataFrom", "renewAnonVolumes", "pull"]],
  [["abortOnExit"], ["abortOnFailure"]],
  [["copyData"], ["noCopyData"]],
  [["dataFrom"], ["copyData", "noRecreate", "renewAnonVolumes"]],
  [["noRecreate"], ["forceRecreate", "renewAnonVolumes"]],
] as const;
const NEED_ABORT = {
  attach: "use 'skein compose logs --follow'",
  attachDependencies: "use 'skein compose logs --follow'",
  timeout: "set stop_grace_period in the files",
};

const FLAGS = {
  ...PROJECT_FLAGS,
  ...IMAGE_FLAGS,
  adopt: switchFlag(
    "adopt",
    "Replace the containers that docker compose runs for this project, without asking",
  ),
  copyData: switchFlag(
    "copy-data",
    "Copy the data of each mount whose source has changed, or fail",
  ),
  noCopyData: switchFlag("no-copy-data", "Leave the data of such a mount in its former source"),
  dataFrom: textFlag(
    "data-from",
    "Run as an isolated project copy, with the latest data of this project",
    { takes: "project" },
  ),
  connected: switchFlag(
    "connected",
    "With --data-from: let the project copy reach the outside, and have routes and ports of its own",
  ),
  enableProxy: switchFlag(
    "enable-proxy",
    "Start the HTTPS proxy for routes without asking, as 'skein proxy enable' does",
  ),
  forceRecreate: switchFlag(
    "force-recreate",
    "Replace the tasks of the named services, or of all, and run such jobs again",
  ),
  noDeps: switchFlag("no-deps", "Do not deploy the dependencies of the named services"),
  noPoint: switchFlag("no-point", "Take no point of the data for rollback --data"),
  noRecreate: switchFlag(
    "no-recreate",
    "Keep the settings of deployed services, except their replica counts",
  ),
  plan: PLAN_FLAG,
  quietBuild: switchFlag("quiet-build", "Print no output of successful builds"),
  removeOrphans: switchFlag("remove-orphans", "Remove services that are no longer in the files"),
  renewAnonVolumes: switchFlag(
    "renew-anon-volumes",
    "Restart the named services, or all, on empty anonymous volumes",
    { short: "V" },
  ),
  scale: listFlag("scale", "Override a replica count: SERVICE=REPLICAS", parseReplicas),
  ...ROLLOUT_FLAGS,
  takeLock: TAKE_LOCK_FLAG,
  wait: switchFlag("wait", "Also wait until the release has passed its trial"),
  yes: switchFlag(
    "yes",
    "Do not ask before data is copied, a path starts without its data or changes, a deployed value becomes empty, an adoption changes a variable, a job runs without its schedule, or a volume gets two writers or another project",
    {
      short: "y",
    },
  ),
  ...ATTACH_FLAGS,
  quietPull: switchFlag("quiet-pull", "Print no progress of pulls", ACCEPTED),
  detach: switchFlag("detach", "Leave the services running", { short: "d", ...ACCEPTED }),
} as const;

export const up = defineCommand({
  name: "up",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Build and deploy the Compose project in this directory",
  details:
    "Deploys the services in the order of depends_on, and returns when all are ready. Unchanged " +
    "services keep running. A failed job or service stops the deployment, and its output is " +
    "printed. The result is a stack with the project's name.",
  examples: [
    ["skein compose up", "Deploy the project, or update it"],
    ["skein compose up -f compose.yaml -f production.yaml", "Override settings with a second file"],
    ["skein compose up --enable-proxy", "In a script: also serve the routes with HTTPS"],
    ["skein compose up --plan", "See what would change"],
    ["skein compose up --adopt", "In a script: take the project over from docker compose"],
    ["skein compose up --copy-data", "Keep the data of a volume that you have renamed"],
    ["skein compose up -p staging --data-from shop", "Rehearse a migration in a project copy"],
    ["skein compose up --no-deps web", "Deploy one service"],
    [
      "skein compose up --remove-orphans --wait --wait-timeout 300",
      "For a pipeline: exits with 1 if it fails",
    ],
    ["skein compose up --exit-code-from tests", "Run the tests, then stop all services"],
  ],
  seeAlso: [
    "skein compose ps     see where the tasks run",
    "skein compose logs   read their output",
    "skein compose down   remove the project",
  ],
  arity: { least: 0, most: Infinity },
  flags: FLAGS,
  run: async (context, flags, services) => {
    const isAttached = checkFlags(flags);
    if (flags.dataFrom !== undefined && services.length > 0)
      refuse("--data-from copies the whole project: name no services");
    refuseWindows(context); // Before its paths cause other errors.
    const project = await readProject(context, flags, services);
    const scaled = orRefuse(withScales(project.model.services, flags.scale ?? []));
    const isOnTerminal = context.ask !== undefined && context.stdout.isTerminal;
    const options = {
      ...flags,
      services,
      adopt: isAttached || flags.renewAnonVolumes === true ? undefined : flags.adopt === true,
      copyData: flags.noCopyData === true || flags.dataFrom !== undefined ? false : flags.copyData,
      proxy: proxyChoice(flags),
      timeout: timeoutOf(flags),
      // A script relies on the exit status to show an early crash.
      isQuick: isOnTerminal && flags.wait !== true && !isAttached,
    };
    const wanted = withServices(project, scaled);
    if (!isAttached) return upProject(withProgress(context, flags), wanted, options);
    const { attachedUp } = await import("./commands/attached-up.ts");
    return attachedUp(context, wanted, options, flags);
  },
});

/** `--yes` consents to no change outside the project. */
function proxyChoice({
  enableProxy,
  yes,
  plan,
}: FlagValues<typeof FLAGS>): ProxyChoice | undefined {
  if (enableProxy === true) return "enable";
  return yes === true || plan === true ? undefined : "offer";
}

/** Refuses flags that do not go together. Returns true if the command waits for a container's exit. */
function checkFlags(values: FlagValues<FlagTable>): boolean {
  const table: FlagTable = FLAGS;
  const firstOf = (keys: readonly string[]): string | undefined =>
    table[keys.find((key) => (values[key] ?? false) !== false) ?? ""]?.name;
  for (const [one, other] of CONFLICTS.map((row) => row.map(firstOf)))
    if (one && other) refuse(`--${one} and --${other} conflict: use only one`);
  if (firstOf(["connected"]) && !firstOf(["dataFrom"]))
    refuse("--connected applies to a project copy: add --data-from PROJECT");
  const isAttached = firstOf(ABORTS) !== undefined;
  for (const [key, remedy] of isAttached ? [] : Object.entries(NEED_ABORT)) {
    const name = firstOf([key]);
    if (name) refuse(`up --${name} is supported only with --abort-on-container-exit: ${remedy}`);
  }
  return isAttached;
}
