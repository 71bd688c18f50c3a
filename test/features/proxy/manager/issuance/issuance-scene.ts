import { explainRoutes } from "../../../../../src/model/proxy/status-text.ts";
import { runIssuance } from "../../../../../src/features/proxy/manager/issuance/issuance.ts";
import type { IssuanceDeps } from "../../../../../src/features/proxy/manager/issuance/seams.ts";
import { RolloutScene } from "../../rollout-scene.ts";
import { DIRECTORY, SimAcme } from "./sim-acme.ts";

export const SHOP = "shop.example.org";

/** Adds the loop for certificates and an ACME server to the proxy's rollout. */
export class IssuanceScene {
  readonly cluster: RolloutScene;
  readonly acme: SimAcme;
  readonly deps: IssuanceDeps;
  #term = new AbortController();

  private constructor(cluster: RolloutScene) {
    const { clock, entropy, log } = cluster.process;
    this.cluster = cluster;
    this.acme = new SimAcme(clock);
    const { https, crypto } = this.acme;
    this.deps = { store: cluster.store, clock, entropy, log, https, crypto };
  }

  static async start(): Promise<IssuanceScene> {
    const scene = new IssuanceScene(await RolloutScene.start());
    await scene.cluster.set({ "skein.proxy.acme-directory": DIRECTORY });
    scene.changeLeader();
    await scene.cluster.settle();
    return scene;
  }

  changeLeader(): void {
    this.#term.abort();
    this.#term = new AbortController();
    void runIssuance(this.deps, this.#term.signal);
  }

  async route(name: string, routes: string): Promise<void> {
    await this.cluster.route(name, routes);
    await this.cluster.settle();
  }

  /** Steps the wall clock, and waits until the loop has noticed and acted. */
  async skip(ms: number): Promise<void> {
    this.cluster.process.clock.stepWall(ms);
    await this.cluster.sim.advance(80_000);
  }

  get states(): readonly string[] {
    return this.cluster.status.routes.map(({ certificate }) => certificate);
  }

  get keyCount(): number {
    const secrets = this.cluster.store.view((tx) => tx.secrets.all());
    return secrets.filter(({ spec }) => spec.annotations.name.startsWith("skein-proxy-key")).length;
  }

  explain(serviceId: string): string {
    return explainRoutes(this.cluster.status, serviceId).join("\n");
  }
}
