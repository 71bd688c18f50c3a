import { servicePath } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { untilProxyUpdated } from "../../../proxy/cli/proxy-status.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { applyUnlessChanged } from "./start-service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { routeKeysOf } from "../../../../model/proxy/routes.ts";
import type { Step } from "../project/plan-project.ts";
import { claimsOf } from "../project/claims.ts";
import { isJobService } from "../../core/project/project-services.ts";
import { findOverlap } from "../../../../model/task/second-writer.ts";

/** True if a step takes a route of the removed service, and they cannot compete for a name, a port, an address, storage or reservations. */
export function handsOverRoute({ Spec: spec }: Service, steps: readonly Step[]): boolean {
  const keys = routeKeysOf(spec.Labels);
  const mounts = spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
  return (
    steps.some(({ routes = [] }) => routes.some((key) => keys.includes(key))) &&
    steps.every(({ name }) => name !== spec.Name) &&
    (spec.EndpointSpec?.Ports ?? []).length === 0 &&
    !LABELS.address.isSet(spec.Labels) &&
    Object.keys(spec.TaskTemplate.Resources?.Reservations ?? {}).length === 0 &&
    mounts.every((mount) => mount.ReadOnly === true || mount.Type === "tmpfs")
  );
}

/** Removes the routes of these services, and waits until no proxy sends them requests. */
export async function handOverRoutes(
  context: CommandContext,
  services: readonly Service[],
): Promise<void> {
  const { client } = context;
  for (const { ID: id } of services) {
    const current = await client.get<Service>(servicePath(id));
    const labels = Object.entries(current.Spec.Labels ?? {}).filter(
      ([key]) => !key.startsWith(LABELS.route.key),
    );
    const spec = { ...current.Spec, Labels: Object.fromEntries(labels) };
    await applyUnlessChanged(context, { spec, current, isSame: false, headers: {} });
  }
  await untilProxyUpdated(context);
}

/** True if a removed server holds no name, data, port, address or reservation that the steps need. */
export function canOutlast(service: Service, steps: readonly Step[]): boolean {
  const claimed = (spec: ServiceSpec): readonly string[] => [
    spec.Name ?? "",
    ...claimsOf({ ...service, Spec: spec }, []).aliases,
    ...(LABELS.address.read(spec.Labels) ?? []),
    ...(spec.EndpointSpec?.Ports ?? []).flatMap(({ PublishedPort: port }) =>
      port ? `:${port}` : [],
    ),
    ...(Object.keys(spec.TaskTemplate.Resources?.Reservations ?? {}).length > 0 ? [":room"] : []),
  ];
  const changed = steps.flatMap(({ action, change }) => (action === "keep" ? [] : change.spec));
  const storage = changed.flatMap((Spec) => claimsOf({ ...service, Spec }, []).storage);
  return (
    !isJobService(service) &&
    !changed.flatMap(claimed).some((each) => claimed(service.Spec).includes(each)) &&
    findOverlap(storage, claimsOf(service, []).storage) === undefined
  );
}
