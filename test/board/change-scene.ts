import { controlCalls } from "../../src/manager/control-api/control.ts";
import {
  NodeRole,
  makeAnnotations,
  makeContainerSpec,
  makeFileTarget,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
  makeUpdateServiceRequest,
  type Node,
  type ServiceSpec,
  type UpdateServiceRequest,
} from "../../src/model/generated/types.ts";
import { changeCalls } from "../../src/features/plans/node/change-calls.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import type { Channel, UnaryMethod } from "../../src/system/rpc.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { TestCluster } from "../manager/support/cluster.ts";
import { SimCertificates } from "../simulator/certificates.ts";
import { never } from "./scene.ts";
import { featureCalls } from "../../src/node/manager/features.ts";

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
      [...controlCalls(deps), ...featureCalls(deps), ...changeCalls(deps)],
      caller,
    );
  }

  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return this.sim.finish(this.#channel.unary(method, request, { signal: never }));
  }

  createSecret(id: string, name: string, labels: Record<string, string> = {}): Promise<void> {
    const spec = makeSecretSpec({ annotations: makeAnnotations({ name, labels }) });
    return this.sim.finish(
      this.store.update((tx) => tx.create("secret", makeSecret({ id, spec }))),
    );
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

/** Mounts the secret, by the name "key". */
export function withSecret(secretId: string): (spec: ServiceSpec) => ServiceSpec {
  const file = makeFileTarget({ name: "key" });
  const secrets = [makeSecretReference({ secretId, secretName: "key", file })];
  return ({ task, ...spec }) => ({
    ...spec,
    task: { ...task, container: makeContainerSpec({ ...task.container, secrets }) },
  });
}
