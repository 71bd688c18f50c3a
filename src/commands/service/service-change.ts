import {
  defineCommand,
  orRefuse,
  refuse,
  PLAN_FLAG,
  type CommandContext,
} from "../../cli/command.ts";
import type { Service, ServiceSpec } from "../../cli/engine-api/service.ts";
import { ExitError, forEachItem, gather, throwFailures } from "../../cli/exit.ts";
import { parseScale } from "../../cli/notation/key-value.ts";
import { parseCount } from "../../cli/notation/numbers.ts";
import { WAIT_FLAGS } from "../../cli/flags/service-create-flags.ts";
import { waitForService } from "../../cli/progress/wait.ts";
import { servicePath, updateService } from "../../cli/client/services.ts";
import { scaledMode } from "../../cli/spec/mode.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { confirm } from "../../cli/prompts/confirm.ts";
import { effectiveReplicas } from "../../model/labels/autoscaling.ts";
import { showPlan } from "../../cli/plan/show-plan.ts";
import type { PlannedService } from "../../cli/plan/plan-types.ts";

/** Adding this many tasks is often a typing mistake, and can overload the nodes. */
const CONFIRMED_GROWTH = 1000;

export const scale = defineCommand({
  name: "scale",
  usage: "[OPTIONS] SERVICE=REPLICAS [SERVICE=REPLICAS...]",
  summary: "Scale one or multiple replicated services",
  details:
    "Returns once the new tasks run and the surplus tasks have stopped. It names a node that is " +
    "down, and does not wait for it.",
  examples: [
    ["skein service scale web=5", "Run five tasks"],
    ["skein service scale web=5 api=3", "Several at once"],
    ["skein service scale --detach web=0", "Stop all tasks, keep the service"],
  ],
  seeAlso: [
    "skein service ps       watch the tasks",
    "skein service update   change anything else",
  ],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "service", in: "all" },
  flags: {
    yes: switchFlag("yes", `Do not ask before adding ${CONFIRMED_GROWTH} or more tasks`, {
      short: "y",
    }),
    plan: PLAN_FLAG,
    ...WAIT_FLAGS,
  },
  run: async (context, flags, operands) => {
    const { client, stdout, stderr } = context;
    const replicaCounts = parseReplicaCounts(operands);
    if (flags.plan === true) return planScaling(context, replicaCounts);
    if (flags.yes !== true) await confirmGrowth(context, replicaCounts);
    const scaled = await gather([...replicaCounts.keys()], async (name) => {
      const current = await client.get<Service>(servicePath(name));
      const replicas = replicaCounts.get(name) ?? 0;
      const warnings = await updateService(client, current, scaledSpec(name, current, replicas));
      for (const warning of warnings) stderr.write(`${warning}\n`);
      const before = Number(current.Spec.Mode?.Replicated?.Replicas ?? 0);
      const count = effectiveReplicas(current.Spec.Labels, replicas, before);
      const isOverridden = count === before && count !== replicas;
      stdout.write(`${name} ${isOverridden ? "stays at" : "scaled to"} ${count}\n`);
      return name;
    });
    if (flags.detach === true) {
      throwFailures(scaled.failure);
      return;
    }
    const { quiet = false, timeout } = flags;
    const waitResults = await gather(scaled.found, async (name) =>
      waitForService(context, name, { quiet, timeout }),
    );
    throwFailures(scaled.failure, waitResults.failure);
  },
});

function scaledSpec(name: string, { Spec: spec }: Service, replicas: number): ServiceSpec {
  const mode = scaledMode(spec.Mode ?? {}, replicas);
  if (!mode.ok) throw new ExitError(`${name}: ${mode.error}`);
  return { ...spec, Mode: mode.value };
}

async function planScaling(
  context: CommandContext,
  replicaCounts: ReadonlyMap<string, number>,
): Promise<void> {
  const services: PlannedService[] = [];
  for (const [name, replicas] of replicaCounts) {
    const current = await context.client.get<Service>(servicePath(name));
    services.push({ Action: "update", ID: current.ID, Spec: scaledSpec(name, current, replicas) });
  }
  await showPlan(context, { Services: services });
}

/** Asks before the first change, so that declining leaves all services as they are. */
async function confirmGrowth(
  context: CommandContext,
  replicaCounts: ReadonlyMap<string, number>,
): Promise<void> {
  if (context.ask === undefined) return;
  for (const [name, replicas] of replicaCounts) {
    if (replicas < CONFIRMED_GROWTH) continue;
    const { Spec: spec } = await context.client.get<Service>(servicePath(name));
    const current = spec.Mode?.Replicated?.Replicas;
    if (current === undefined || replicas - Number(current) < CONFIRMED_GROWTH) continue;
    if (!(await confirm(context, `Scale ${name} from ${current} to ${replicas} replicas?`))) {
      refuse(
        `Nothing was scaled. To skip the question:\n  skein service scale --yes ${name}=${replicas}`,
      );
    }
  }
}

/** If a service is listed twice, the last count wins. */
function parseReplicaCounts(operands: readonly string[]): ReadonlyMap<string, number> {
  return new Map(
    operands.map((operand) => {
      const { service, replicas } = orRefuse(parseScale(operand));
      const count = parseCount(replicas);
      if (count.ok) return [service, count.value] as const;
      throw new ExitError(`${service}: invalid replicas value ${replicas}: ${count.error}`);
    }),
  );
}

export const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "[OPTIONS] SERVICE [SERVICE...]",
  summary: "Remove one or more services",
  details: "Stops the tasks. This cannot be undone, and there is no confirmation prompt.",
  examples: [["skein service rm web api", "Remove two services"]],
  seeAlso: ["skein service scale   web=0 stops the tasks and keeps the service"],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "service", in: "all", deletes: true },
  flags: { plan: PLAN_FLAG },
  run: async (context, { plan = false }, names) => {
    const { client, stdout } = context;
    if (plan) {
      const ids = new Set<string>();
      for (const name of names) ids.add((await client.get<Service>(servicePath(name))).ID);
      return showPlan(context, { Stack: { RemovedServiceIDs: [...ids] } });
    }
    await forEachItem(names, async (name) => {
      await client.delete(servicePath(name));
      stdout.write(`${name}\n`);
    });
  },
});
