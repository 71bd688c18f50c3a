import { serviceRoutes } from "../../src/manager/control-api/services/services.ts";
import {
  NodeRole,
  makeUpdateServiceRequest,
  type Node,
  type ServiceSpec,
  type UpdateServiceRequest,
} from "../../src/model/generated/types.ts";
import { changeRoutes } from "../../src/node/board/changes/change-routes.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import type { Channel, UnaryMethod } from "../../src/system/rpc.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { TestCluster } from "../manager/support/cluster.ts";
import { SimCertificates } from "../sim/certificates.ts";
import { never } from "./scene.ts";
import { rolloutRoutes } from "../../src/manager/control-api/services/rollouts.ts";

/** A simulated cluster with the leader's routes for services and their changes. */
export class ChangeScene extends TestCluster {
  readonly #channel: Channel;

  constructor(seed: number, nodes: readonly Node[]) {
    super(seed, nodes);
    const { clock, entropy, log } = this.process;
    const certificates = new SimCertificates(clock, entropy);
    const deps = { store: this.store, clock, entropy, log, certificates, members: () => [] };
    const caller = { nodeId: "n1", role: NodeRole.MANAGER, organization: "cluster" };
    this.#channel = localChannel(
      [...serviceRoutes(deps), ...rolloutRoutes(deps), ...changeRoutes(deps)],
      caller,
    );
  }

  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return this.sim.finish(this.#channel.unary(method, request, { signal: never }));
  }

  async update(
    serviceId: string,
    change: (spec: ServiceSpec) => ServiceSpec,
    more: Partial<UpdateServiceRequest> = {},
  ): Promise<void> {
    const { spec, meta } = this.service(serviceId);
    const request = { serviceId, serviceVersion: meta.version, spec: change(spec), ...more };
    await this.call(ControlService.UpdateService, makeUpdateServiceRequest(request));
  }
}

export function withLabels(added: Record<string, string>): (spec: ServiceSpec) => ServiceSpec {
  return ({ annotations, ...spec }) => ({
    ...spec,
    annotations: { ...annotations, labels: { ...annotations.labels, ...added } },
  });
}
