import { must } from "../../../src/base/assert.ts";
import { controlCalls } from "../../../src/manager/control-api/control.ts";
import { runReconciler } from "../../../src/manager/leader/reconciler.ts";
import {
  NodeRole,
  makeAnnotations,
  makeContainerSpec,
  makeCreateServiceRequest,
  makeNetworkAttachmentConfig,
  makeRemoveNetworkRequest,
  makeTaskSpec,
  type Node,
  type ProxyStatus,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { findProxy } from "../../../src/model/proxy/proxy-service.ts";
import { proxySettings } from "../../../src/model/proxy/settings.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { configIdOf, loadedConfigId } from "../../../src/model/proxy/reload.ts";
import { proxyRollout } from "../../../src/features/proxy/manager/rollout/rollout.ts";
import { proxyStatus } from "../../../src/features/proxy/manager/rollout/status.ts";
import type { UnaryMethod } from "../../../src/system/rpc.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { unallocatedNetwork } from "../../manager/allocator/scene.ts";
import { TestCluster, webService } from "../../manager/support/cluster.ts";
import { SimCertificates } from "../../simulator/certificates.ts";
import { node } from "../../support/build.ts";

/** The leader's loops with the proxy's, on simulated agents. */
export class RolloutScene extends TestCluster {
  /** The ids of all configurations that the proxy's spec has had, in order. */
  readonly revisions: string[] = [];
  #rollout = new AbortController();

  static async start(
    seed = 1,
    nodes: readonly Node[] = ["n1", "n2", "n3"].map((id) => node(id)),
  ): Promise<RolloutScene> {
    const scene = new RolloutScene(seed, nodes);
    scene.store.onCommit(() => {
      const id = configIdOf(scene.proxy?.spec.task);
      if (id !== undefined && id !== scene.revisions.at(-1)) scene.revisions.push(id);
    });
    await scene.sim.advance(50);
    await scene.addNetwork("mesh", "10.0.0.0/24", { ingress: true });
    await scene.addNetwork("shop", "10.0.1.0/24");
    scene.restartRollout();
    await scene.set({ "skein.proxy": "on" });
    await scene.settle();
    return scene;
  }

  /** As under a new leader. */
  restartRollout(): void {
    this.#rollout.abort();
    this.#rollout = new AbortController();
    const { clock, entropy, log } = this.process;
    const deps = { store: this.store, clock, entropy, log };
    void runReconciler(proxyRollout(deps), deps, this.#rollout.signal, 0);
  }

  get proxy(): Service | undefined {
    return this.store.view((tx) => findProxy(tx.services));
  }

  get proxyTasks(): readonly Task[] {
    return this.running(this.proxy?.id ?? "");
  }

  get networkIds(): readonly string[] {
    return this.proxy?.spec.task.networks.map(({ target }) => target) ?? [];
  }

  get status(): ProxyStatus {
    const nowMs = this.process.clock.wallMs();
    return this.store.view((tx) =>
      proxyStatus(tx, must(proxySettings(tx.clusters.all()[0]), "disabled"), nowMs),
    );
  }

  configOf(task: Task): string {
    const secret = this.store.view((tx) => tx.secrets.get(loadedConfigId(task) ?? ""));
    return new TextDecoder().decode(must(secret, "a task's secret is gone").spec.data);
  }

  /** Counts the running proxies whose configuration contains `text`. */
  serving(text: string): number {
    return this.proxyTasks.filter((task) => this.configOf(task).includes(text)).length;
  }

  settle(): Promise<void> {
    return this.sim.advance(20_000);
  }

  /** Adds labels to the cluster. */
  set(labels: Readonly<Record<string, string>>): Promise<void> {
    return this.sim.finish(
      this.store.update((tx) => {
        const cluster = tx.clusters.all()[0]!;
        const annotations = makeAnnotations({
          labels: { ...cluster.spec.annotations.labels, ...labels },
        });
        tx.update("cluster", { ...cluster, spec: { ...cluster.spec, annotations } });
      }),
    );
  }

  async addNetwork(
    id: string,
    subnet: string,
    options?: Parameters<typeof unallocatedNetwork>[2],
  ): Promise<void> {
    await this.sim.finish(
      this.store.update((tx) => tx.create("network", unallocatedNetwork(id, [subnet], options))),
    );
    await this.sim.advance(50);
  }

  /** Stores the service without validation, under its name as its id. */
  route(name: string, routes: string, networks = ["shop"], aliases: string[] = []): Promise<void> {
    return this.createService(
      webService(2, { id: name, spec: routedSpec(name, routes, networks, aliases) }),
    );
  }

  remove(serviceId: string): Promise<void> {
    return this.sim.finish(this.store.update((tx) => tx.remove("service", serviceId)));
  }

  create(spec: Partial<ServiceSpec>): Promise<unknown> {
    return this.call(
      ControlService.CreateService,
      makeCreateServiceRequest({ spec: webService(1, { spec }).spec }),
    );
  }

  removeNetwork(networkId: string): Promise<unknown> {
    return this.call(ControlService.RemoveNetwork, makeRemoveNetworkRequest({ networkId }));
  }

  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { clock, entropy } = this.process;
    const certificates = new SimCertificates(clock, entropy);
    const routes = controlCalls({
      store: this.store,
      clock,
      entropy,
      certificates,
      members: () => [],
    });
    const channel = localChannel(
      routes,
      { nodeId: "n1", role: NodeRole.MANAGER, organization: "c" },
      "",
    );
    return this.sim.finish(
      channel.unary(method, request, { signal: new AbortController().signal }),
    );
  }
}

export function routedSpec(
  name: string,
  routes: string,
  networks = ["shop"],
  aliases: string[] = [],
): Partial<ServiceSpec> {
  return {
    annotations: makeAnnotations({ name, labels: routes === "" ? {} : { "skein.route": routes } }),
    task: makeTaskSpec({
      container: makeContainerSpec({ image: "app:1" }),
      networks: networks.map((target) => makeNetworkAttachmentConfig({ target, aliases })),
    }),
  };
}
