import test from "ava";
import {
  makeOverlayChange,
  type OverlayEndpoint,
  type OverlayService,
} from "../../../src/model/generated/types.ts";
import { balancerFor, translationsGone } from "../../../src/worker/overlay/balancers.ts";
import { containerScript } from "../../../src/worker/overlay/container-rules.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import { LOCAL_NODE, endpoint, network, service } from "../network/machine.ts";

const SINGLE = { ...service(1), ofProject: true, hasOneAddress: true, hostname: "Rabbit" };

function planOf(web: OverlayService, ...endpoints: OverlayEndpoint[]): OverlayPlan {
  const plan = new OverlayPlan(LOCAL_NODE);
  plan.apply(makeOverlayChange({ networks: [network(1)], services: [web], endpoints }));
  return plan;
}

function translations(plan: OverlayPlan): readonly string[] {
  const script = containerScript(plan.balancers(["net1"]));
  return script.flatMap((line) => /^add element .* source\d \{ (.*) \}/.exec(line)?.[1] ?? []);
}

test("one address: an old and a new task connect from the virtual IP, but not one that was given up", (t) => {
  const tasks = [
    endpoint(1, 1),
    endpoint(1, 2, "n2", false),
    { ...endpoint(1, 3, "n3", false), givenUp: true },
  ];

  t.deepEqual(translations(planOf(SINGLE, ...tasks)), [
    "10.0.1.11 : 10.0.1.3",
    "10.0.1.12 : 10.0.1.3",
  ]);
  t.deepEqual(translations(planOf(service(1), ...tasks)), []);
});

test("one address: each IP family has its own", (t) => {
  const web = { ...SINGLE, virtualAddresses: ["fd00::3/64", "10.0.1.3/24"] };
  const task = { ...endpoint(1, 1), addresses: ["10.0.1.11/24", "fd00::11/64"] };

  t.deepEqual(translations(planOf(web, task)), ["fd00::11 : fd00::3", "10.0.1.11 : 10.0.1.3"]);
});

test("one address: another task that reuses an address does not pass for the service", (t) => {
  const plan = planOf(SINGLE, endpoint(1, 1, "n2", false));
  const other = { ...endpoint(1, 1), taskId: "other", serviceId: "other" };

  const [change] = plan.apply(makeOverlayChange({ endpoints: [other] })).balancers;

  t.deepEqual(translations(plan), []);
  t.deepEqual(change?.before && translationsGone(change.before, change.after), ["10.0.1.11"]);
});

test("one address: the hostname resolves to it, except for the task itself", (t) => {
  const task = { ...endpoint(1, 1), hostname: "Rabbit" };
  const find = (web: OverlayService, name: string, own?: string): string | undefined =>
    planOf(web, task).names.find(["net1"], name, undefined, own)?.addresses.join();

  t.is(find(SINGLE, "rabbit"), "10.0.1.3");
  t.is(find(SINGLE, "rabbit", "task1"), "10.0.1.11");
  t.is(find(SINGLE, "tasks.rabbit"), undefined);
  t.is(find(SINGLE, "web.1.task1"), "10.0.1.11");
  t.is(find(service(1), "rabbit"), "10.0.1.11");
});

const HOLDER = { ...endpoint(1, 1), replicaAddress: "10.0.1.3" };
const GROWN = { ...SINGLE, hasOneAddress: false, virtualAddresses: ["10.0.1.3/24", "10.0.1.4/24"] };

test("replica address: its own container does not translate it", (t) => {
  const container = { places: [{ replica: { address: "10.0.1.3" } }] };
  const balancers = planOf(SINGLE, HOLDER).balancers(["net1"]);

  const script = containerScript(balancers.map((each) => balancerFor(container, each)));

  t.false(script.join().includes("10.0.1.3"));
});

test("replica address: beside further replicas, it leads to its task while that serves", (t) => {
  const rule = "ip daddr 10.0.1.3 dnat ip to 10.0.1.11";
  const scriptOf = (plan: OverlayPlan): string => containerScript(plan.balancers(["net1"])).join();
  const plan = planOf(GROWN, HOLDER, endpoint(1, 2));

  t.true(scriptOf(plan).includes(rule));
  t.deepEqual(translations(plan), ["10.0.1.11 : 10.0.1.3"]);
  t.deepEqual(plan.names.find(["net1"], "web")?.addresses, ["10.0.1.4"]);
  t.deepEqual(plan.names.find(["net1"], "web.1.task1")?.addresses, ["10.0.1.3"]);
  t.false(scriptOf(planOf(GROWN, { ...HOLDER, serving: false }, endpoint(1, 2))).includes(rule));
});

test("replica address: the name returns to it with one replica", (t) => {
  const plan = planOf({ ...GROWN, hasOneAddress: true }, HOLDER);

  t.deepEqual(plan.names.find(["net1"], "web")?.addresses, ["10.0.1.3"]);
  t.deepEqual(translations(plan), ["10.0.1.11 : 10.0.1.3"]);
});
