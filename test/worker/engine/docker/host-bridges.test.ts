import test from "ava";
import {
  makeAnnotations,
  makeDriver,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkSpec,
} from "../../../../src/model/generated/types.ts";
import { bridgeLabels } from "../../../../src/model/host-bridge.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { discoveryLabelsOf } from "../../../../src/model/task/project-habits.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { containerConfig } from "../../../../src/worker/engine/docker/container-config.ts";
import { DockerHttp } from "../../../../src/worker/engine/docker/docker-http.ts";
import { NodeLocalNetworks } from "../../../../src/worker/engine/docker/node-local-networks.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { task } from "./fixtures.ts";

const NEVER = new AbortController().signal;
const labels = bridgeLabels({ name: "shared", nodeId: "n1" });
const spec = makeNetworkSpec({
  annotations: makeAnnotations({ name: "shop_shared_bridge", labels }),
  driverConfig: makeDriver({ name: "bridge" }),
});
const BRIDGE = makeNetworkAttachment({ network: makeNetwork({ spec }), aliases: ["web"] });
const WEB = task({}, { networks: [BRIDGE] });

test("host bridge: the container joins the user's bridge with its aliases", (t) => {
  t.like(containerConfig(WEB, "n1"), {
    HostConfig: { NetworkMode: "shared" },
    NetworkingConfig: { EndpointsConfig: { shared: { Aliases: ["web"] } } },
  });
});

test("host bridge: Traefik's label names the bridge, and not ingress", (t) => {
  const network = makeNetwork({ spec: makeNetworkSpec({ ingress: true }) });
  const routed = task(
    { labels: { "traefik.enable": "true" } },
    {
      networks: [makeNetworkAttachment({ network }), BRIDGE],
      serviceAnnotations: makeAnnotations({ labels: { [LABELS.composeService.key]: "web" } }),
    },
  );

  t.deepEqual(discoveryLabelsOf(routed), { "traefik.docker.network": "shared" });
});

test("host bridge: the node neither creates it nor marks it for removal", async (t) => {
  await using engine = await StandInEngine.open("1.47");
  const existing: object[] = [];
  engine.handler = ({ method }, response) => {
    t.is(method, "GET");
    response.end(JSON.stringify(existing));
  };
  const http = new DockerHttp({ socketPath: engine.socket, clock: realClock });
  t.teardown(() => http.close());
  const networks = new NodeLocalNetworks(http);
  const use = (): Promise<void> =>
    networks.use(WEB, NEVER, async (added) => void t.deepEqual(added, {}));

  await t.throwsAsync(use(), {
    message: /"shared" no longer exists.*docker network create shared/,
  });
  existing.push({ Id: "b1", Name: "shared", Driver: "bridge" });
  await t.notThrowsAsync(use());
});
