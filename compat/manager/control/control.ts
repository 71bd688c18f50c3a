import { controlCalls } from "../../../src/manager/control-api/control.ts";
import type { ControlDeps } from "../../../src/manager/control-api/control-deps.ts";
import { featureCalls } from "../../../src/node/manager/features.ts";
import type { Route } from "../../../src/system/rpc.ts";

export function controlRoutes(deps: ControlDeps): readonly Route[] {
  return [...controlCalls(deps), ...featureCalls(deps)];
}
