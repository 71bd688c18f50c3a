import type { NodeNetworksDeps } from "../../../src/worker/network/sync/node-networks-deps.ts";
import { NodeNetworks as Current } from "../../../src/worker/network/sync/node-networks.ts";
import { adaptKernel, type WithReleasedKernel } from "./released-kernel.ts";

export class NodeNetworks extends Current {
  constructor(deps: WithReleasedKernel<NodeNetworksDeps>) {
    super({ ...deps, kernel: adaptKernel(deps.kernel) });
  }
}
