import test from "ava";
import { allocateNetwork } from "../../../src/manager/allocator/allocate-network.ts";
import {
  makeDriver,
  makeEngineDescription,
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkSpec,
  makeNode,
  makeNodeDescription,
  makeTask,
  type Node,
} from "../../../src/model/generated/types.ts";
import { IPV6_ONLY_LABEL } from "../../../src/model/labels/network-support.ts";
import { ENABLE_IPV4_OPTION, isIpv6Only, vxlanIdsOf } from "../../../src/model/overlay-options.ts";
import { missingPlugin } from "../../../src/scheduler/plugins.ts";

function nodeWith(labels: Record<string, string>): Node {
  const engine = makeEngineDescription({ labels, plugins: [{ type: "Network", name: "overlay" }] });
  return makeNode({ description: makeNodeDescription({ engine }) });
}

test("IPv6-only network: gets a VXLAN id, and its tasks fit only nodes that support it", (t) => {
  const [older, newer] = [nodeWith({}), nodeWith({ [IPV6_ONLY_LABEL]: "true" })];
  const driverConfig = makeDriver({ options: { [ENABLE_IPV4_OPTION]: "false" } });
  const spec = makeNetworkSpec({ ipv6Enabled: true, driverConfig });

  const result = allocateNetwork(makeNetwork({ spec }), [], undefined, [older, newer]);

  const network = result.ok ? result.value : undefined;
  t.true(isIpv6Only(network));
  t.deepEqual(vxlanIdsOf(network?.driverState), [4096]);
  const missing = missingPlugin(makeTask({ networks: [makeNetworkAttachment({ network })] }));
  t.is(missing?.(newer), undefined);
  t.regex(missing?.(older) ?? "", /Engine 28/);
  t.false(
    allocateNetwork(makeNetwork({ spec: { ...spec, ingress: true } }), [], undefined, [newer]).ok,
  );
});
