import test from "ava";
import { OperationalError } from "../../../../src/base/errors.ts";
import { makeOverlayChange, type OverlayChange } from "../../../../src/model/generated/types.ts";
import type { PolicyRouting, Route } from "../../../../src/worker/network/kernel/kernel.ts";
import { RouteSync } from "../../../../src/worker/network/links/route-sync.ts";
import { Repairs } from "../../../../src/worker/network/sync/repairs.ts";
import { SubnetGuard } from "../../../../src/worker/network/sync/subnet-guard.ts";
import { planNetwork } from "../../../../src/worker/overlay/network-plan.ts";
import type { PolicyRule } from "../../../../src/worker/overlay/firewall/policy-routes.ts";
import { OverlayPlan } from "../../../../src/worker/overlay/overlay-plan.ts";
import { SimEngineNetworks, SimHostNetworks, SimKernel } from "../../../simulator/kernel.ts";
import { Simulation } from "../../../simulator/simulation.ts";
import { endpoint, network } from "../machine.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";

const NEVER = new AbortController().signal;
const LAN: Route = { subnet: "10.0.0.0/16", device: "eth0", gateway: "192.0.2.254" };

/** A `RouteSync` on a simulated kernel that has policy routing. */
class Scene implements PolicyRouting {
  readonly sim = new Simulation(1);
  readonly host = new SimHostNetworks(this.sim.fork("host"));
  readonly repairs = new Repairs(SILENT_LOG);
  readonly warnings: string[] = [];
  ruleList: readonly PolicyRule[] = [{ isIpv6: false, priority: 5270, table: "52" }];
  listingCount = 0;
  isBroken = false;
  readonly #plan = new OverlayPlan("n1");
  readonly #sync: RouteSync;
  readonly guard: SubnetGuard;

  constructor() {
    this.host.routes = [LAN];
    const process = this.sim.process("w1");
    const kernel = Object.assign(new SimKernel(this.host, process), {
      policy: this,
      // The model of nftables does not know marks.
      runRules: async () => undefined,
    });
    const log = {
      ...{ debug() {}, info() {}, error() {}, child: () => log },
      warn: (_: string, { reason = "" }: { reason?: string | undefined } = {}) =>
        void this.warnings.push(reason),
    };
    const engine = new SimEngineNetworks(this.host, process);
    this.guard = new SubnetGuard({ kernel, engine, log, managers: () => [] });
    this.#sync = new RouteSync({
      kernel,
      repairs: this.repairs,
      log,
      nodeId: "n1",
      plan: this.#plan,
    });
    this.#plan.apply(makeOverlayChange({ networks: [network(1)], endpoints: [endpoint(1, 1)] }));
  }

  async rules(): Promise<readonly PolicyRule[]> {
    this.listingCount++;
    if (this.isBroken) throw new OperationalError("unavailable", "unreadable");
    return this.ruleList;
  }

  readonly change: PolicyRouting["change"] = async ({ put, removed }) => {
    const gone = [...removed.routes, ...put.routes];
    const kept = this.host.routes.filter(
      (route) =>
        !gone.some(({ table, subnet }) => table === route.table && subnet === route.subnet),
    );
    this.host.routes = [...kept, ...put.routes];
    this.ruleList = [
      ...this.ruleList.filter((each) => !removed.rules.includes(each)),
      ...put.rules,
    ];
  };

  async resync(change: Partial<OverlayChange> = {}): Promise<void> {
    this.#plan.apply(makeOverlayChange(change));
    const syncing = this.#sync.sync([...this.#plan.networks.values()], true, NEVER);
    await this.sim.advance(100);
    await syncing;
  }

  async update(change: Partial<OverlayChange>): Promise<void> {
    this.#plan.apply(makeOverlayChange(change));
    await this.#sync.update(NEVER);
  }

  table(number: string): readonly string[] {
    const routes = this.host.routes.filter(({ table }) => table === number);
    return routes.map(({ subnet, device }) => `${subnet} ${device}`);
  }
}

test("RouteSync: a changed endpoint updates its route without a listing", async (t) => {
  const scene = new Scene();
  await scene.resync();
  t.deepEqual(scene.table("7564002"), ["10.0.1.11/32 skb4098"]);

  await scene.update({ endpoints: [endpoint(1, 2)], removedEndpoints: ["net1/task1"] });

  t.deepEqual(scene.table("7564002"), ["10.0.1.12/32 skb4098"]);
  t.is(scene.listingCount, 1);
});

test("RouteSync: restores deleted rules, and names the collision once", async (t) => {
  const scene = new Scene();
  await scene.resync();
  const rules = scene.ruleList;
  scene.ruleList = rules.slice(0, -2);

  await scene.resync();

  t.deepEqual(scene.ruleList, rules);
  t.deepEqual(scene.repairs.counts, { routes: 2 });
  t.deepEqual(scene.warnings, ["subnet 10.0.1.0/24 is part of the route 10.0.0.0/16 of eth0"]);
});

test("RouteSync: follows the host's route, which is not a repair", async (t) => {
  const scene = new Scene();
  await scene.resync();
  scene.host.routes = scene.host.routes.map((each) =>
    each === LAN ? { ...LAN, device: "eth1" } : each,
  );

  await scene.resync();

  t.deepEqual(scene.table("7564003"), ["10.0.1.0/24 eth1"]);
  t.deepEqual(scene.repairs.counts, {});
});

test("RouteSync: changes nothing while a listing fails, then removes only its own rules", async (t) => {
  const scene = new Scene();
  const foreign = scene.ruleList;
  await scene.resync();
  const { routes } = scene.host;

  scene.isBroken = true;
  await scene.resync({ removedNetworks: ["net1"] });
  t.is(scene.host.routes, routes);

  scene.isBroken = false;
  await scene.resync();
  t.deepEqual([scene.host.routes, scene.ruleList], [[LAN], foreign]);
});

test("SubnetGuard: a bridge that cuts the node off loses its policy routes without a plan", async (t) => {
  const scene = new Scene();
  await scene.resync();
  const bridge = {
    name: "skb4098",
    kind: "bridge",
    mtu: 1450,
    mac: "",
    up: true,
    alias: "",
  } as const;
  const links = [{ ...bridge, addresses: ["10.0.1.2"] }];
  scene.host.links.set(bridge.name, links[0]!);
  const engineNetworks = [{ ...planNetwork(network(1), "n1"), networkId: "net1" }];

  const host = { links, engineNetworks, underlayMtu: 1500, local: "10.0.1.77" };
  const checking = scene.guard.check(new OverlayPlan("n1"), host, NEVER);
  await scene.sim.advance(100);
  await checking;

  t.deepEqual(scene.host.routes, [LAN]);
});
