import {
  defineCommand,
  orRefuse,
  refuse,
  PLAN_FLAG,
  type CommandContext,
} from "../../cli/command.ts";
import type { Service, ServiceSpec } from "../../cli/engine-api/service.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { WAIT_FLAGS } from "../../cli/flags/service-create-flags.ts";
import { UPDATE_FLAGS } from "../../cli/flags/service-update-flags.ts";
import { labelExamples } from "../../cli/flags/label-flags.ts";
import { pinImage } from "../../features/images/cli/image-digest.ts";
import { waitForService } from "../../cli/progress/wait.ts";
import { confirmTakenPorts } from "../../cli/prompts/taken-ports.ts";
import { confirmTwoWriters } from "../../cli/prompts/two-writers.ts";
import { changeReferences } from "../../cli/spec/references.ts";
import { withCredentialSpec } from "../../cli/spec/credential-spec.ts";
import { registryAuthHeader } from "../../cli/spec/registry-auth.ts";
import { servicePath, updateService } from "../../cli/client/services.ts";
import { changedServiceSpec, type UpdateFlags } from "../../cli/spec/update-spec.ts";
import { checkFeatureSupport } from "../../cli/spec/feature-support.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import { countFlag } from "../../cli/flags/flag.ts";
import { askOnTerminal } from "../../cli/prompts/confirm.ts";
import { hasTrigger } from "../../model/task/service-mode.ts";

const CHANGE_FLAGS = { plan: PLAN_FLAG, ...WAIT_FLAGS } as const;

export const update = defineCommand({
  name: "update",
  usage: "[OPTIONS] SERVICE",
  summary: "Update a service",
  details:
    "Changes only the specified settings, replaces tasks according to the update policy, and " +
    "waits until the new tasks are running. Exits with 1 if the update is paused or rolled " +
    "back. All -rm flags apply before the -add flags.",
  examples: [
    ["skein service update --image nginx:1.27 web", "Roll out a new image"],
    ["skein service update --plan --image nginx:1.27 web", "See what that would do"],
    ["skein service update --env-add DEBUG=1 --env-rm TRACE web", "Change variables"],
    ["skein service update --publish-add 8443:443 --publish-rm 80 web", "Change published ports"],
    [
      "skein service update --publish-add 127.0.0.1:8443:443 web",
      "Replace the addresses of a port",
    ],
    ["skein service update --force web", "Replace the tasks although nothing changed"],
    ...labelExamples("service", (flag) => `skein service update ${flag} web`),
  ],
  seeAlso: [
    "skein service rollback   undo the last update",
    "skein service inspect    --pretty shows the update status",
    "skein service scale      change only the number of tasks",
  ],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: UPDATE_FLAGS,
  run: async (context, flags, [name = ""]) => {
    const { client, env, stderr } = context;
    if (flags.rollback === true) {
      checkRollbackFlags(flags);
      await rollBack(context, name, flags);
      return;
    }
    const current = await client.get<Service>(servicePath(name));
    const changed = orRefuse(changedServiceSpec(current.Spec, flags, env));
    const resolvedSpec = await withCredentialSpec(
      client,
      await changeReferences(client, changed, flags),
      flags.credentialSpec,
    );
    const headers = await authHeaders(context, resolvedSpec, flags);
    const pinned =
      flags.image === undefined || flags.noResolveImage === true
        ? { spec: resolvedSpec, warnings: [] }
        : await pinImage(context, resolvedSpec, headers);
    for (const warning of pinned.warnings) stderr.write(`${warning}\n`);
    await apply(context, name, current, { spec: pinned.spec, headers, flags });
  },
});

export const rollback = defineCommand({
  name: "rollback",
  usage: "[OPTIONS] SERVICE",
  summary: "Revert changes to a service's configuration",
  details:
    "Restores the specification from before the last update. A second rollback brings that " +
    "update back. To go further back, use --to.",
  examples: [
    ["skein service rollback web", "Undo the last update and wait"],
    ["skein service rollback --to 3 web", "Return to a revision of skein service history"],
    ["skein service rollback --detach web", "Do not wait"],
  ],
  seeAlso: [
    "skein rollback         return a whole project to a release that succeeded",
    "skein service update   --rollback does the same",
  ],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first" },
  flags: { to: countFlag("to", "Return to this revision", { takes: "revision" }), ...CHANGE_FLAGS },
  run: async (context, flags, [name = ""]) => {
    const { to: revision, quiet = false, timeout } = flags;
    if (revision === undefined) return rollBack(context, name, flags);
    if (revision === 0) refuse("--to must be a revision from 1: see skein service history");
    if (flags.plan === true)
      return showPlan(context, {
        Services: [{ Action: "rollback", ID: name, Revision: revision }],
      });
    await context.client.post(`${servicePath(name)}/rollback`, undefined, { query: { revision } });
    context.stdout.write(`${name}\n`);
    if (flags.detach !== true)
      await waitForService(context, name, { quiet, timeout, rollbackAsked: true });
  },
});

type ChangeFlags = FlagValues<typeof CHANGE_FLAGS>;

async function rollBack(context: CommandContext, name: string, flags: ChangeFlags): Promise<void> {
  const current = await context.client.get<Service>(servicePath(name));
  const { stderr } = context;
  if (
    stderr.isTerminal &&
    current.PreviousSpec &&
    current.UpdateStatus?.State?.startsWith("rollback_")
  )
    stderr.write(
      `The last change of ${name} was a rollback, so this returns to the version that it just left.\n` +
        `To go further back:\n  skein history ${name}\n  skein rollback --to REVISION ${name}\n`,
    );
  await apply(context, name, current, { spec: current.Spec, flags, rollBack: true });
}

async function apply(
  context: CommandContext,
  name: string,
  current: Service,
  change: {
    readonly spec: ServiceSpec;
    readonly flags: ChangeFlags;
    readonly headers?: Readonly<Record<string, string>>;
    readonly rollBack?: boolean;
  },
): Promise<void> {
  const { client, stdout, stderr } = context;
  const { spec, flags, headers = {}, rollBack: rollbackAsked = false } = change;
  await checkFeatureSupport(client, rollbackAsked ? current.PreviousSpec : spec, current.Spec);
  if (flags.plan === true) {
    const action = rollbackAsked ? "rollback" : "update";
    return showPlan(context, { Services: [{ Action: action, ID: current.ID, Spec: spec }] });
  }
  if (!rollbackAsked && hasTrigger(current.Spec.Labels) && !hasTrigger(spec.Labels)) {
    stderr.write(
      `Without its schedule, ${name} would run now. To pause a job, use --schedule off.\n`,
    );
    await askOnTerminal(context, [], "Run it now?");
  }
  await confirmTakenPorts(context, [spec]);
  await confirmTwoWriters(context, [{ spec, before: current.Spec }]);
  // Without an auth header, the update keeps the service's current registry credentials.
  const query = { registryAuthFrom: "spec", ...(rollbackAsked && { rollback: "previous" }) };
  const warnings = await updateService(client, current, spec, { query, headers });
  for (const warning of warnings) stderr.write(`${warning}\n`);
  stdout.write(`${name}\n`);
  if (flags.detach === true) return;
  const { quiet = false, timeout } = flags;
  await waitForService(context, current.ID, { quiet, timeout, rollbackAsked });
}

async function authHeaders(
  context: CommandContext,
  spec: ServiceSpec,
  { withRegistryAuth = false }: UpdateFlags,
): Promise<Readonly<Record<string, string>>> {
  const image = spec.TaskTemplate.ContainerSpec?.Image ?? "";
  return withRegistryAuth ? registryAuthHeader(image, context) : {};
}

const FLAGS_ALLOWED_WITH_ROLLBACK = new Set(["rollback", ...Object.keys(CHANGE_FLAGS)]);

function checkRollbackFlags(flags: UpdateFlags): void {
  const other = Object.keys(flags).find((key) => !FLAGS_ALLOWED_WITH_ROLLBACK.has(key));
  if (other !== undefined) {
    refuse("other flags may not be combined with --rollback: it restores the whole previous spec");
  }
}
