import test from "ava";
import { makeOverlayChange, type OverlayEndpoint } from "../../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { OverlayPlan } from "../../../../src/worker/overlay/overlay-plan.ts";
import { LOCAL_NODE, Machine, container, endpoint, network, service } from "../machine.ts";

function starting(task: number, at = 1): OverlayEndpoint {
  return { ...endpoint(at, task, "n2", false), starting: true, hostname: `member${task}` };
}

test("starting tasks: a name leads to them only while it has no healthy task", (t) => {
  const plan = new OverlayPlan(LOCAL_NODE);
  const services = [{ ...service(1), virtualAddresses: [] }];
  const resolve = (...endpoints: OverlayEndpoint[]): readonly (string | undefined)[] => {
    plan.apply(makeOverlayChange({ complete: true, networks: [network(1)], services, endpoints }));
    const names = ["web", "tasks.web", "member2"];
    return names.map((name) => plan.names.find(["net1"], name)?.addresses.join());
  };

  t.deepEqual(resolve(starting(1), starting(2)), ["10.0.1.11,10.0.1.12", "", "10.0.1.12"]);
  t.deepEqual(resolve(endpoint(1, 1), starting(2)), ["10.0.1.11", "10.0.1.11", "10.0.1.12"]);
});

test("starting tasks: a last resort backs the task list and the published port, but no shared alias", (t) => {
  const plan = new OverlayPlan(LOCAL_NODE);
  const shared = { ...service(1), virtualAddresses: [], aliases: ["app"] };
  const other = { ...shared, serviceId: "other", name: "other" };
  const unready = [starting(1), starting(1, 0)].map((each) => ({ ...each, isLastResort: true }));

  plan.apply(
    makeOverlayChange({
      networks: [network(0, true), network(1)],
      services: [service(0), shared, other],
      endpoints: [...unready, { ...endpoint(1, 2), serviceId: "other" }],
    }),
  );

  t.deepEqual(
    ["tasks.web", "web", "app"].map((name) => plan.names.find(["net1"], name)?.addresses.join()),
    ["10.0.1.11", "10.0.1.11", "10.0.1.12"],
  );
  t.like(plan.meshServices(), [{ backends: ["10.0.0.11"] }]);
});

test("starting tasks: a published port has no backend", (t) => {
  const plan = new OverlayPlan(LOCAL_NODE);
  const change = { networks: [network(0, true)], services: [service(0)] };

  plan.apply(makeOverlayChange({ ...change, endpoints: [starting(1, 0)] }));

  t.like(plan.meshServices(), [{ backends: [] }]);
});

test("starting tasks: the virtual IP leads to them until one is healthy, but not in the proxy", async (t) => {
  const machine = new Machine();
  await machine.send({ complete: true, networks: [network(1)], services: [service(1)] });
  machine.host.startContainer(container("client", 100, 1));
  machine.host.startContainer({ ...container("proxy", 101, 1), isProxy: true });
  const backendsAfter = async (...endpoints: OverlayEndpoint[]): Promise<readonly string[]> => {
    await machine.send({ endpoints });
    await machine.sim.advance(500);
    return [...machine.host.containers.values()].map(({ rules }) =>
      (JSON.stringify(rules.listing(CONTAINER_TABLE)).match(/10\.0\.1\.1\d\b/g) ?? []).join(),
    );
  };

  t.deepEqual(await backendsAfter(starting(1), starting(2)), ["10.0.1.11,10.0.1.12", ""]);
  t.deepEqual(await backendsAfter(endpoint(1, 2)), ["10.0.1.12", "10.0.1.12"]);
  t.deepEqual(await backendsAfter(endpoint(1, 2, "n2", false)), ["10.0.1.11", ""]);
  t.deepEqual(await backendsAfter(endpoint(1, 1)), ["10.0.1.11", "10.0.1.11"]);
  await machine.stop();
});
