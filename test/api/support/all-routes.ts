import { LocalEngine } from "../../../src/api/engine/local-engine.ts";
import { EventRing } from "../../../src/api/events/event-ring.ts";
import type { ApiRoute } from "../../../src/api/http/request.ts";
import { apiRoutes } from "../../../src/api/routes.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SoloNode } from "./solo-node.ts";
import { withFeatures } from "./with-features.ts";
import { openApiDocument } from "../../../src/api/description/openapi.ts";

/** Lists the routes of a daemon with an engine, in their order. They cannot be called. */
export function daemonRoutes(): readonly ApiRoute[] {
  const context = { clock: realClock, entropy: realEntropy, log: SILENT_LOG };
  const node = new SoloNode(context);
  const engine = new LocalEngine("/nowhere.sock", realClock);
  const ring = new EventRing(node, realClock);
  ring.close();
  engine.close();
  return apiRoutes(withFeatures({ ...context, node }), engine, ring);
}

export function apiDocument(): object {
  return openApiDocument(daemonRoutes());
}
