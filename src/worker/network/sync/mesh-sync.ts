import { messageOf } from "../../../base/errors.ts";
import type { Log } from "../../../system/log.ts";
import type { MeshService } from "../../overlay/balancers.ts";
import {
  meshScript,
  meshServicesScript,
  meshTable,
  portSharers,
} from "../../overlay/mesh-rules.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { OverlayPlan, PlanChange } from "../../overlay/overlay-plan.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Repairs } from "./repairs.ts";

/** The network of the routing mesh and the services behind published ports. */
export type MeshPlan = Pick<OverlayPlan, "meshNetwork" | "meshServices">;

/** Keeps the host's routing mesh rules in sync with the plan. */
export class MeshSync {
  readonly #kernel: Kernel;
  readonly #repairs: Repairs;
  readonly #log: Log;
  readonly #table: string;
  #isApplied = false;
  /** Ingress network that the table was last built for. */
  #network: NetworkPlan | undefined;
  #fingerprint: string | undefined;
  #failure: string | undefined;
  #hasWarned = false;

  constructor(kernel: Kernel, repairs: Repairs, log: Log, nodeId: string) {
    this.#kernel = kernel;
    this.#log = log;
    this.#repairs = repairs;
    this.#table = meshTable(nodeId);
  }

  /** Error of the last `apply`, if it failed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Makes the next `apply` rebuild the table. */
  invalidate(): void {
    this.#isApplied = false;
  }

  async apply(plan: MeshPlan, changes: PlanChange["mesh"], signal: AbortSignal): Promise<void> {
    if (plan.meshNetwork !== this.#network) this.#isApplied = false;
    if (this.#isApplied && changes.length === 0) return;
    this.#fingerprint = undefined;
    try {
      const wasApplied = this.#isApplied;
      this.#isApplied = false;
      if (!wasApplied || !(await this.#change(plan, changes, signal)))
        await this.#rebuild(plan, signal);
      this.#isApplied = true;
      this.#failure = undefined;
    } catch (error) {
      signal.throwIfAborted();
      const reason = messageOf(error);
      if (this.#failure === undefined) this.#log.warn("cannot update the routing mesh", { reason });
      this.#failure = `the routing mesh: ${reason}`;
    }
  }

  /** Rebuilds the table if another program has changed it. */
  async check(plan: MeshPlan, signal: AbortSignal): Promise<void> {
    const network = plan.meshNetwork;
    if (network !== this.#network) await this.apply(plan, [], signal);
    if (!this.#isApplied || network === undefined) return;
    const now = await this.#readFingerprint(signal);
    if (now === this.#fingerprint && now !== undefined) return;
    if (this.#fingerprint !== undefined) this.#repairs.add("mesh");
    this.#isApplied = false;
    await this.apply(plan, [], signal);
    await this.recordFingerprint(signal);
  }

  async recordFingerprint(signal: AbortSignal): Promise<void> {
    // Without an ingress network there is no table to read.
    if (this.#isApplied && this.#network) this.#fingerprint ??= await this.#readFingerprint(signal);
  }

  /** Updates the table incrementally. Returns false if it must be rebuilt. */
  async #change(
    plan: MeshPlan,
    changes: PlanChange["mesh"],
    signal: AbortSignal,
  ): Promise<boolean> {
    const before = present(changes.map((each) => each.before));
    const after = present(changes.map((each) => each.after));
    const sharers = portSharers(plan.meshServices(), [...before, ...after]);
    const script = meshServicesScript(this.#table, [...before, ...sharers], [...after, ...sharers]);
    if (script.length === 0) return true;
    try {
      await this.#kernel.runRules("host", script, signal);
      return true;
    } catch {
      signal.throwIfAborted();
      return false; // The table was modified externally.
    }
  }

  async #rebuild(plan: MeshPlan, signal: AbortSignal): Promise<void> {
    const network = plan.meshNetwork;
    this.#network = network;
    const brief = await this.#kernel.forgetsSoon(signal);
    if (!brief && !this.#hasWarned) {
      this.#hasWarned = true;
      this.#log.warn("this kernel does not support short conntrack timeouts for published ports");
    }
    const script = meshScript(this.#table, network, plan.meshServices(), { brief });
    await this.#kernel.runRules("host", script, signal);
  }

  #readFingerprint(signal: AbortSignal): Promise<string | undefined> {
    return this.#kernel.fingerprint("host", this.#table, signal);
  }
}

function present(services: readonly (MeshService | undefined)[]): readonly MeshService[] {
  return services.flatMap((service) => service ?? []);
}
