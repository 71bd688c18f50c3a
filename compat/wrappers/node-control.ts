/** Defaults for arguments that released callers omit. */
import type { ApiServer } from "../../src/api/server.ts";
import { withDefaults, withMembers, mapArguments } from "../wrap.ts";
import type { EventRing } from "../../src/api/events/event-ring.ts";
import type { backupRoutes } from "../../src/api/swarm/backup.ts";
import type { LocalNetworks } from "../../src/api/networks/local-networks.ts";
import { ApiError } from "../../src/api/api-error.ts";

export function wrapApiServer(current: typeof ApiServer): typeof ApiServer {
  const open = current.open.bind(current);
  current.open = (deps, ...rest) =>
    open(
      withMembers(deps, { node: withDefaults(deps.node, { ready: () => Promise.resolve() }) }),
      ...rest,
    );
  return current;
}

export function wrapEventRing(current: typeof EventRing): typeof EventRing {
  return mapArguments(current, (node, clock) => [
    withDefaults(node, { watchTasks: () => () => undefined }),
    clock,
  ]);
}

export function wrapBackupRoutes(current: typeof backupRoutes): typeof backupRoutes {
  return mapArguments(current, (node, ...rest) => [
    withDefaults(node, { backup: unsupported, restore: unsupported, rejoin: unsupported }),
    ...rest,
  ]);
}

export function wrapLocalNetworks(current: typeof LocalNetworks): typeof LocalNetworks {
  return mapArguments(current, (engine, node) => [
    engine,
    node &&
      withDefaults(node, {
        assignedTasks: () => [],
        attachments: () => undefined,
        networkMembers: () => undefined,
        status: () => ({ localState: "inactive" }) as ReturnType<typeof node.status>,
      }),
  ]);
}

function unsupported(): never {
  throw new ApiError(501, "This node does not support backups");
}
