import test from "ava";
import {
  PortConfig_PublishMode,
  makeContainerSpec,
  makeEndpoint,
  makePortConfig,
  makeTask,
  makeTaskSpec,
} from "../../../../src/model/generated/types.ts";
import { containerConfig } from "../../../../src/worker/engine/docker/container-config.ts";
import { publishing } from "../../../support/restricted.ts";

const publishMode = PortConfig_PublishMode.HOST;

/** The port has the number 8080, which a spec with `requested` 0 keeps from an earlier spec. */
function bindingsOf(labels: Record<string, string>, requested = 8080): unknown {
  const { annotations, endpoint } = publishing(labels, { publishMode, publishedPort: requested });
  const ports = [makePortConfig({ publishMode, publishedPort: 8080, targetPort: 80 })];
  const task = makeTask({
    spec: makeTaskSpec({ container: makeContainerSpec({ image: "app" }) }),
    serviceAnnotations: annotations,
    endpoint: makeEndpoint({ spec: endpoint, ports }),
  });
  return (containerConfig(task, "daemon")["HostConfig"] as Record<string, unknown>)["PortBindings"];
}

test("containerConfig: a restricted host-mode port is bound to the node's addresses in its subnets", (t) => {
  const expected = { "80/tcp": [{ HostIp: "127.0.0.1", HostPort: "8080" }] };

  t.deepEqual(bindingsOf({ "skein.publish": "127.0.0.0/8,203.0.113.77" }), expected);
  t.deepEqual(bindingsOf({ "skein.publish.target-80": "127.0.0.1" }, 0), expected);
});

test("containerConfig: a restricted host-mode port without an address on the node is an error", (t) => {
  for (const value of ["203.0.113.77", "nonsense"])
    t.throws(() => bindingsOf({ "skein.publish": value }), { message: /this node has no address/ });
});
