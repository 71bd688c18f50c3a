import { must } from "../../../src/base/assert.ts";
import { OperationalError, errorCodeOf } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import { generationOf } from "../../../src/manager/volumes/core/confirmations.ts";
import { standbyStatusOf, standbyRecordOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import type { ConfirmWritesRequest, Standby } from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { withDeadline, unlessAborted } from "../../../src/system/async/deadline.ts";
import type { Channel } from "../../../src/system/rpc.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { SimCluster, type ClusterOptions } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import type { SimProcess } from "../../simulator/process.ts";
import { mounting } from "../../support/volumes.ts";
import { Orders } from "./orders.ts";

// The leader imports this on demand, and a simulation cannot wait for the disk.
import "../../../src/node/proxy/run-proxy.ts";

/** The proxy's limit. */
const WAIT_MS = 55_000;
const RETRY_MS = 250;

export interface Visit {
  /** Undefined while it lasts, and for ever if its proxy dies. */
  outcome: "confirmed" | "aborted" | "timeout" | "failed" | undefined;
  /** The time for which the reply was held. */
  heldMs: number;
}

interface VisitOptions {
  readonly proxy?: SimMachine;
  /** The application's time between its writes and its reply. */
  readonly workMs?: number;
  /** The age of the generation that the proxy notes. */
  readonly staleMs?: number;
}

/** A routed service with `confirm`, and a service with a standby for each volume. It plays the proxies' part. */
export class Shop {
  readonly cluster: SimCluster;
  readonly volumes: VolumeScene;
  readonly orders: Orders;
  readonly names: readonly string[];
  readonly visits: Visit[] = [];
  /** Newest last. */
  readonly #generations = [{ sinceMs: -Infinity, generation: "0" }];
  #serviceId = "";

  private constructor(cluster: SimCluster, names: readonly string[]) {
    this.cluster = cluster;
    this.names = names;
    this.volumes = new VolumeScene(cluster);
    this.orders = new Orders(cluster);
    cluster.witness((_commit, tx) => {
      const service = tx.services.byName("web");
      if (!service) return;
      this.#serviceId = service.id;
      const generation = generationOf(volumeView(tx), service);
      if (generation !== this.request.generation)
        this.#generations.push({ sinceMs: cluster.sim.nowMs, generation });
    });
  }

  /** With workers, only those hold data. */
  static async up(size: ClusterOptions, seed = 1, names = ["db"]): Promise<Shop> {
    const engine = { networkDrivers: ["overlay"] };
    const shop = new Shop(await SimCluster.boot(seed, { ...size, engine }), names);
    const { sim, operator } = shop.cluster;
    const stack = { [STACK_LABEL]: "shop" };
    const constraints = size.workers === 0 ? [] : ["node.role==worker"];
    await shop.volumes.setClusterLabels({ [LABELS.proxy.key]: "on" });
    for (const name of names) {
      const labels = { ...stack, [LABELS.standby.key]: "auto" };
      await sim.finish(operator.declare(mounting(name, [name], { labels, constraints })));
    }
    const route = { [LABELS.route.key]: "shop.example.org:80", [LABELS.confirm.key]: "true" };
    await shop.volumes.create("web", [], { labels: { ...stack, ...route } });
    await sim.runUntil(() => shop.isProtected, 60_000, "the first copies");
    return shop;
  }

  get request(): ConfirmWritesRequest {
    return { serviceId: this.#serviceId, generation: this.#generations.at(-1)!.generation };
  }

  get home(): SimMachine {
    return this.cluster.machine(must(this.orders.homes.get("db"), "no home").hostname);
  }

  get standby(): SimMachine {
    const status = this.cluster.view((tx) => standbyStatusOf(volumeView(tx), "db"));
    return this.cluster.machine(must(status, "no standby").hostname);
  }

  get record(): Standby | undefined {
    return this.cluster.view((tx) => standbyRecordOf(volumeView(tx), "db"));
  }

  get isUnprotected(): boolean {
    return this.names.some((name) => this.orders.homes.get(name)?.unprotectedMs);
  }

  /** True if every volume could fail over. */
  get isProtected(): boolean {
    if (!this.cluster.leader || this.isUnprotected) return false;
    return this.names
      .map((name) => this.cluster.view((tx) => standbyStatusOf(volumeView(tx), name)))
      .every((status) => status?.state === "current" && status.problem === "");
  }

  isolate({ name }: SimMachine): void {
    const { machines, network } = this.cluster;
    network.links.partition(
      [name],
      machines.flatMap((each) => (each.name === name ? [] : each.name)),
    );
  }

  /** Returns the channel through which the node reaches the leader. */
  channelOf(machine: SimMachine): Channel | undefined {
    const member = this.cluster.memberOf(machine);
    return member?.manager?.agentChannel() ?? member?.sessionChannel;
  }

  /** Writes to every volume now, and later asks for the reply's release. */
  visit({ proxy = this.cluster.machine("m1"), workMs = 0, staleMs = 0 }: VisitOptions = {}): Visit {
    const { sim } = this.cluster;
    const { process } = proxy;
    const noted = this.#generations.findLast(({ sinceMs }) => sinceMs <= sim.nowMs - staleMs);
    const request = { ...this.request, generation: noted!.generation };
    const writes = this.names.flatMap((name) => this.orders.write(name) ?? []);
    const isServed = !!process && writes.length === this.names.length;
    const visit: Visit = { outcome: isServed ? undefined : "failed", heldMs: 0 };
    this.visits.push(visit);
    if (!isServed) return visit;
    const hold = async (): Promise<void> => {
      const startMs = sim.nowMs;
      visit.outcome = await this.#ask(proxy, process, request);
      visit.heldMs = sim.nowMs - startMs;
      if (visit.outcome === "confirmed") for (const write of writes) this.orders.confirm(write);
    };
    sim.schedule(workMs, () =>
      process.post(() => void hold().catch((error: unknown) => sim.fail(error))),
    );
    return visit;
  }

  async outcomeOf(visit: Visit): Promise<Visit["outcome"]> {
    await this.cluster.sim.runUntil(() => visit.outcome !== undefined, 3 * WAIT_MS, "a reply");
    return visit.outcome;
  }

  /** Sends visitors until the result is called. They do not wait for each other, which would put them in step with the rounds. */
  open(meanGapMs: number, optionsOf = (_prng: Prng): VisitOptions => ({})): () => void {
    const { sim } = this.cluster;
    const prng = sim.fork(`visitors ${this.visits.length}`);
    let cancel = (): void => undefined;
    const next = (): void => {
      this.visit(optionsOf(prng));
      cancel = sim.schedule(-Math.log(1 - prng.unit()) * meanGapMs, next);
    };
    next();
    return () => cancel();
  }

  async #ask(
    proxy: SimMachine,
    { clock }: SimProcess,
    request: ConfirmWritesRequest,
  ): Promise<Visit["outcome"]> {
    const ask = async (signal: AbortSignal): Promise<Visit["outcome"]> => {
      while (!signal.aborted) {
        try {
          const call = this.channelOf(proxy)?.unary(VolumesService.ConfirmWrites, request, {
            signal,
          });
          if (call && (await unlessAborted(call, signal))) return "confirmed";
        } catch (error) {
          if (!(error instanceof OperationalError)) throw error;
          if (error.code === "aborted") return "aborted";
        }
        await clock.sleep(RETRY_MS, signal);
      }
      return "timeout";
    };
    return withDeadline(clock, WAIT_MS, new AbortController().signal, ask).catch(
      (error: unknown) => {
        if (errorCodeOf(error) !== "deadlineExceeded") throw error;
        return "timeout";
      },
    );
  }
}
