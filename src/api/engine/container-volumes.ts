import { ApiError } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import type { Json } from "../networks/networked-container.ts";
import type { NodeControl } from "../node-control.ts";
import { errorCodeOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import { VolumesService } from "../../wire/generated/services.ts";
import { requestedMounts } from "./container-mounts.ts";

/** A standalone container must start without a leader too. */
export const LIST_MS = 3_000;

interface Deps {
  readonly node: Pick<NodeControl, "status" | "sessionChannel">;
  readonly control: ControlCall;
  readonly clock: Clock;
}

/**
 * Refuses a standalone container that mounts a volume whose home is another node: the engine would give
 * it an empty or stale one. Returns warnings.
 */
export async function checkContainerVolumes(
  { node, control, clock }: Deps,
  body: Json,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = requestedMounts(body).flatMap(({ source }) =>
    source.startsWith("/") ? [] : source,
  );
  const { controlAvailable, nodeId } = node.status();
  if (names.length === 0) return [];
  const listed = await withDeadline(clock, LIST_MS, signal, async (inner) =>
    controlAvailable
      ? control(VolumesService.List, {}, inner)
      : node.sessionChannel().unary(VolumesService.Locate, { names }, { signal: inner }),
  ).catch((error: unknown) =>
    // Docker's managers and those of earlier releases cannot tell, and a warning would never end.
    errorCodeOf(error) === "unimplemented" ? { volumes: [] } : undefined,
  );
  if (!listed)
    return [
      `the swarm cannot tell where volume ${listNames(names)} is: this node's copy may be empty`,
    ];
  for (const { name, copies } of listed.volumes.filter((each) => names.includes(each.name))) {
    const home = copies.find(({ role }) => role === "home" || role === "missing");
    if (home && home.nodeId !== nodeId)
      throw new ApiError(
        409,
        `volume ${name} is on ${home.hostname}, so a container on this node would not see its data: ` +
          `use "skein volume export ${name}" on a manager, or run the container there`,
      );
  }
  return [];
}
