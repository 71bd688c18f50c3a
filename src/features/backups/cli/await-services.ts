import { node as nodeJson } from "../../../api/json/node-json.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import { isBlocked } from "../../../cli/progress/task-failure.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import { isUp } from "../../../model/node/condition.ts";
import { waitFor } from "../../hosts/cli/host-loop.ts";
import { startWait } from "../core/recovery.ts";

/** Above the default patience of a database for its lost node. */
const START_MS = 5 * 60_000;
const ADVICE =
  'The restore is complete. "skein explain SERVICE" says why a service does not start.';

/** Waits for the services of a restored cluster. Fails without a wait for those that only lost nodes could run. */
export async function awaitServices(context: CommandContext): Promise<void> {
  const { client, stdout } = context;
  const nodes = await client.get<Node[]>("/nodes");
  let stranded: readonly Service[] = [];
  await waitFor(context, { what: "the services", limitMs: START_MS, advice: ADVICE }, async () => {
    const services = await client.get<Service[]>("/services", { status: true });
    stranded = services.filter((each) => isStranded(each, nodes));
    return startWait(services.filter((each) => !stranded.includes(each)));
  });
  const lines: string[] = [];
  for (const service of stranded) lines.push(await describeStranded(context, service));
  if (lines.length > 0)
    refuse(
      [...lines, "Label a host, or change the constraint. The service then starts.", ADVICE].join(
        "\n",
      ),
    );
  stdout.write("All services run. Point your DNS names at the new hosts.\n");
}

function constraintsOf({ Spec: spec }: Service): readonly string[] {
  return spec.TaskTemplate?.Placement?.Constraints ?? [];
}

function isStranded(service: Service, nodes: readonly Node[]): boolean {
  const matching = nodes.filter((each) => {
    const node = nodeJson.read(each, "");
    return satisfiesAll({ ...node, role: node.spec.desiredRole }, constraintsOf(service));
  });
  // A global service, such as the proxy, lacks no task if it matches no ready node.
  const isWanted = service.Spec.Mode?.Global
    ? matching.length > 0
    : startWait([service]) !== undefined;
  return isWanted && !matching.some(isUp);
}

/** The scheduler's reason names the host that has the service's data, which must get the label. */
async function describeStranded({ client }: CommandContext, service: Service): Promise<string> {
  const filters = filterQuery([["service", service.ID]]);
  const reason = (await client.get<Task[]>("/tasks", { filters })).find(isBlocked)?.Status.Err;
  const line = `${service.Spec.Name ?? service.ID} cannot start: no host meets ${constraintsOf(service).join(" and ")}`;
  return reason === undefined ? line : `${line}\n  ${reason}`;
}
