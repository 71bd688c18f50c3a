import type { CommandContext } from "../../../../cli/command.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import { readPlan } from "../../../../cli/plan/show-plan.ts";
import { type Step, projectChanges } from "../project/plan-project.ts";
import { plannedService } from "../project/plan-stack.ts";

/**
 * Has the images of new services pulled while these wait for their dependencies, on the nodes that a plan
 * predicts. It only saves time, so it ignores errors such as those of an older manager.
 */
export async function startPulls(
  context: CommandContext,
  steps: readonly Step[],
  nodes: readonly Node[],
): Promise<void> {
  const { client } = context;
  const waiting = steps.flatMap(({ name, action, dependencies, change: { spec, headers } }) => {
    const { Image = "" } = spec.TaskTemplate.ContainerSpec ?? {};
    const isWaiting = action === "create" && dependencies.size > 0 && Image.includes("@");
    return isWaiting ? { name, Image, RegistryAuth: headers["X-Registry-Auth"] } : [];
  });
  if (waiting.length === 0 || (await client.isDeployer())) return;
  const Services = projectChanges({ steps }).map(plannedService);
  const { tasks = [] } = (await readPlan(context, { Services }).catch(() => undefined)) ?? {};
  const Pulls = waiting.flatMap(({ name, ...image }) => {
    const hosts = tasks.flatMap((task) => (task.name.startsWith(`${name}.`) ? task.to : []));
    return nodes.flatMap(({ ID: NodeID, Description }) =>
      hosts.includes(Description.Hostname ?? NodeID) ? { NodeID, ...image } : [],
    );
  });
  if (Pulls.length > 0) await client.post("/skein/pulls", { Pulls }).catch(() => undefined);
}
