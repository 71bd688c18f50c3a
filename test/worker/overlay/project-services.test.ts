import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import {
  makeOverlayChange,
  makeOverlayPort,
  type OverlayService,
} from "../../../src/model/generated/types.ts";
import type { MeshService } from "../../../src/worker/overlay/balancers.ts";
import {
  meshScript,
  meshServicesScript,
  portSharers,
} from "../../../src/worker/overlay/mesh-rules.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import { NftModel } from "../../simulator/nft-model.ts";
import { LOCAL_NODE, endpoint, network, service } from "../network/machine.ts";

/** Network 0 is `ingress`. Task 1 is local and starting, 2 is local, and 3 is remote. */
function planOf(settings: Partial<OverlayService>): OverlayPlan {
  const plan = new OverlayPlan(LOCAL_NODE);
  plan.apply(
    makeOverlayChange({
      complete: true,
      networks: [network(0, true), network(1)],
      services: [0, 1].map((at) => ({ ...service(at), ...settings })),
      endpoints: [0, 1].flatMap((at) => [
        endpoint(at, 1, LOCAL_NODE, false),
        endpoint(at, 2, LOCAL_NODE),
        endpoint(at, 3),
      ]),
    }),
  );
  return plan;
}

test("names: only a project's task resolves its service to itself, also before it is healthy", (t) => {
  const find = (settings: Partial<OverlayService>, name = "web"): string | undefined => {
    const { names } = planOf(settings);
    const own = names.projectTaskAt("net0", "10.0.0.11");
    return names.find(["net0", "net1"], name, undefined, own)?.addresses.join();
  };

  t.is(find({}), "10.0.1.3");
  t.is(find({ ofProject: true }), "10.0.1.11");
  t.is(find({ ofProject: true }, "tasks.web"), "10.0.1.12,10.0.1.13");
  t.is(find({ ofProject: true, virtualAddresses: [] }), "10.0.1.11,10.0.1.12,10.0.1.13");
});

test("mesh: a project's port uses all replicas, and only the local ones see the client", (t) => {
  const backends = ["10.0.0.12", "10.0.0.13"];
  t.like(planOf({ ofProject: true }).meshServices(), [{ backends, directBackends: ["10.0.0.12"] }]);
  t.like(planOf({}).meshServices(), [{ backends, directBackends: undefined }]);
});

test("mesh: updates of services that share ports give the same table as a rebuild", (t) => {
  const [prng, table, nft] = [new Prng(1), "inet mesh", new NftModel()];
  const { meshNetwork } = planOf({});
  const services = new Map<number, MeshService>();
  nft.run(meshScript(table, meshNetwork, []));
  for (let step = 0; step < 300; step++) {
    const at = 1 + prng.below(3);
    const backends = [`10.0.0.${at}1`, `10.0.0.${at}2`].slice(prng.below(3));
    const ports = ["tcp", "udp"].map((protocol) =>
      makeOverlayPort({
        protocol,
        published: 80 + prng.below(2),
        target: at,
        addresses: [`127.0.0.${at}/32`],
      }),
    );
    const options = { affinitySeconds: prng.below(2), keepsClient: at > 1, proxyProtocol: 0 };
    const after = { serviceId: `s${at}`, ports, backends, directBackends: backends, ...options };
    const before = [services.get(at) ?? []].flat();
    const all = [...services.set(at, after).values()];
    const sharers = portSharers(all, [...before, after]);

    nft.run(meshServicesScript(table, [...before, ...sharers], [after, ...sharers]));

    const rebuilt = new NftModel();
    rebuilt.run(meshScript(table, meshNetwork, all));
    t.deepEqual(nft.listing(table), rebuilt.listing(table));
  }
});
