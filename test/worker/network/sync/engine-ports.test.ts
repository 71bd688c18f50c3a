import test from "ava";
import { makeOverlayPort, type OverlayService } from "../../../../src/model/generated/types.ts";
import { CONTAINER_TABLE } from "../../../../src/worker/overlay/container-rules.ts";
import { LOCAL_NODE, Machine, container, endpoint, network, service } from "../machine.ts";

function publishing(...pairs: readonly (readonly [number, number])[]): OverlayService {
  const ports = pairs.map(([published, target]) =>
    makeOverlayPort({ protocol: "tcp", published, target }),
  );
  return { ...service(1), ports };
}

test("engine ports: a task translates its service's current published ports", async (t) => {
  const machine = new Machine();
  machine.host.startContainer(container("c1", 11, 1));
  const translatedFor = async (each: OverlayService): Promise<readonly string[]> => {
    const endpoints = [endpoint(1, 1, LOCAL_NODE)];
    await machine.send({
      complete: true,
      networks: [network(1, true)],
      services: [each],
      endpoints,
    });
    await machine.sim.advance(500);
    const [task] = machine.host.containers.values();
    const listing = JSON.stringify(task?.rules.listing(CONTAINER_TABLE));
    const rules = listing.matchAll(/10\.0\.1\.11 tcp dport (\d+) dnat ip to 10\.0\.1\.11:(\d+)/g);
    return [...rules].map(([, published, target]) => `${published}:${target}`);
  };

  t.deepEqual(await translatedFor(publishing([80, 8080], [443, 443])), ["80:8080"]);
  t.deepEqual(await translatedFor(publishing([81, 8080])), ["81:8080"]);
  // Skein's own mesh sends the clients of port 9090 to 8080.
  t.deepEqual(await translatedFor(publishing([8080, 80], [9090, 8080])), ["9090:8080"]);
  t.deepEqual(await translatedFor({ ...publishing([80, 8080]), proxyProtocol: 2 }), []);
  await machine.stop();
});
