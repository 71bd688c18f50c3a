import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { routeKey, routeKeysOf, takenRouteText } from "../../../../model/proxy/routes.ts";
import type { Project } from "../files/read-project.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";

/** Refuses a new route that another project has. The leader does too, but only after the build. */
export async function checkNewRoutes(
  { client, stderr }: CommandContext,
  { name: stack, model }: Project,
  existing: readonly Service[],
): Promise<void> {
  const own = new Set(existing.flatMap(({ Spec }) => routeKeysOf(Spec.Labels)));
  const added = [...model.services.values()]
    .flatMap((service) => LABELS.route.read(serviceLabelsOf(service)) ?? [])
    .filter((route) => !own.has(routeKey(route)));
  if (added.length === 0) return;
  for (const { Spec: spec } of await client.get<readonly Service[]>("/services")) {
    const route = added.find((each) => routeKeysOf(spec.Labels).includes(routeKey(each)));
    if (route && spec.Labels?.[STACK_LABEL] !== stack)
      refuse(escapeForTerminal(stderr, takenRouteText(route, spec.Name ?? "", stack)));
  }
}
