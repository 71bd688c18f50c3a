import test from "ava";
import {
  makeOverlayChange,
  makeOverlayEndpoint,
  makeOverlayNetwork,
  makeOverlayService,
} from "../../../src/model/generated/types.ts";
import type { OverlayNames } from "../../../src/worker/overlay/dns/overlay-names.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";

interface Owner {
  readonly name: string;
  readonly network?: string;
  readonly kind?: "vip" | "dnsrr" | "container" | "leaving";
  readonly isServing?: boolean;
}

/** Owner N has the alias `db`, the virtual IP 10.0.0.N and one task at 10.0.1.N, counted from 1. */
function namesOf(...owners: readonly Owner[]): OverlayNames {
  const plan = new OverlayPlan("n1");
  const all = owners.map(({ name, network = "back", kind = "vip", isServing = true }, at) => {
    const common = {
      networkId: network,
      aliases: ["db"],
      serviceId: kind === "container" ? "" : name,
    };
    const virtualAddresses = kind === "vip" ? [`10.0.0.${at + 1}/16`] : [];
    return {
      network: makeOverlayNetwork({ id: network, name: network, vxlanId: at + 1 }),
      service:
        kind === "container" || kind === "leaving"
          ? []
          : [makeOverlayService({ ...common, name, virtualAddresses })],
      endpoint: makeOverlayEndpoint({
        ...common,
        taskId: name,
        taskName: `${name}.1`,
        addresses: [`10.0.1.${at + 1}/16`],
        serving: isServing,
      }),
    };
  });
  plan.apply(
    makeOverlayChange({
      complete: true,
      networks: [...new Map(all.map(({ network }) => [network.id, network])).values()],
      services: all.flatMap(({ service }) => service),
      endpoints: all.map(({ endpoint }) => endpoint),
    }),
  );
  return plan.names;
}

const resolve = (...owners: readonly Owner[]): readonly string[] | undefined =>
  namesOf(...owners).find(["back"], "db")?.addresses;

test("shared names: an alias resolves to every service that has a serving task", (t) => {
  t.deepEqual(resolve({ name: "blue" }, { name: "green" }), ["10.0.0.1", "10.0.0.2"]);
  t.deepEqual(resolve({ name: "blue", isServing: false }, { name: "green" }), ["10.0.0.2"]);
  t.deepEqual(resolve({ name: "blue" }, { name: "green", isServing: false }), ["10.0.0.1"]);
});

test("shared names: without any serving task, an alias resolves to all virtual IPs", (t) => {
  const idle = ["blue", "green"].map((name) => ({ name, isServing: false }));
  t.deepEqual(resolve(...idle), ["10.0.0.1", "10.0.0.2"]);
});

test("shared names: virtual IPs, dnsrr tasks and standalone containers are combined", (t) => {
  t.deepEqual(
    resolve({ name: "a", kind: "dnsrr" }, { name: "b" }, { name: "c", kind: "container" }),
    ["10.0.1.1", "10.0.0.2", "10.0.1.3"],
  );
  const idle = { name: "a", isServing: false };
  t.deepEqual(resolve(idle, { name: "b", kind: "container" }), ["10.0.1.2"]);
});

test("shared names: a service without tasks keeps its name, although another network's serves", (t) => {
  const names = namesOf(
    { name: "own", network: "a", isServing: false },
    { name: "other", network: "b" },
  );

  t.deepEqual(names.find(["a", "b"], "db")?.addresses, ["10.0.0.1"]);
});

test("shared names: the client's stack comes first, then the networks in the order of their names", (t) => {
  const names = namesOf(
    { name: "first", network: "a" },
    { name: "second", network: "shop_default" },
    { name: "shop_test_db", network: "x" },
    { name: "shop_db", network: "y", isServing: false },
  );
  const find = (networks: readonly string[], stack?: string, name = "db"): string | undefined =>
    names.find(names.inSearchOrder(networks), name, stack)?.addresses.join();
  const all = ["y", "x", "shop_default", "a"];
  t.is(find(all), "10.0.0.1");
  t.is(find(all.toReversed()), "10.0.0.1");
  t.is(find(all, "other"), "10.0.0.1");
  t.is(find(all, "shop"), "10.0.0.4", "even while the stack's service has no task");
  t.is(find(all, "shop_test"), "10.0.0.3");
  t.is(find(all, "shop_test", "tasks.db"), "10.0.1.3");
  t.is(find(["a", "shop_default"], "shop"), "10.0.0.2");
  t.is(find(all, "shop", "db.a"), "10.0.0.1");
});

test("names: tasks resolve with the name of a network that their service has left", (t) => {
  const names = namesOf({ name: "web", kind: "leaving" }, { name: "web", network: "front" });

  t.deepEqual(names.find(["back", "front"], "tasks.web.back.")?.addresses, ["10.0.1.1"]);
  t.deepEqual(names.find(["back", "front"], "tasks.web")?.addresses, ["10.0.1.2"]);
});
