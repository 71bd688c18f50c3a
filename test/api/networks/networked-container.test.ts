import test from "ava";
import { withClusterNetworks } from "../../../compat/api/cluster-networks.ts";
import { referencedNetworks } from "../../../src/api/networks/networked-container.ts";
import {
  makeAnnotations,
  makeNetwork,
  makeNetworkSpec,
  type Network,
} from "../../../src/model/generated/types.ts";

const network = (name: string, spec: { attachable?: boolean; internal?: boolean } = {}): Network =>
  makeNetwork({
    id: `id-of-${name}`,
    spec: makeNetworkSpec({ annotations: makeAnnotations({ name }), attachable: true, ...spec }),
  });

test("referencedNetworks: reads the network mode and endpoints, and skips built-in modes", (t) => {
  for (const mode of ["", "default", "bridge", "host", "none", "nat", "container:web"]) {
    t.deepEqual(referencedNetworks({ HostConfig: { NetworkMode: mode } }), []);
  }
  t.deepEqual(referencedNetworks({}), []);
  t.deepEqual(referencedNetworks({ HostConfig: null, NetworkingConfig: 7 }), []);
  t.deepEqual(
    referencedNetworks({
      HostConfig: { NetworkMode: "back" },
      NetworkingConfig: { EndpointsConfig: { back: {}, front: null } },
    }),
    ["back", "front"],
  );
});

test("withClusterNetworks: moves the network and aliases into a label and uses the bridge", (t) => {
  const body = {
    Image: "busybox",
    Labels: { tier: "tool" },
    HostConfig: { NetworkMode: "back", Memory: 7 },
    NetworkingConfig: { EndpointsConfig: { back: { Aliases: ["db", "sql"] } } },
  };

  t.deepEqual(withClusterNetworks(body, new Map([["back", network("back")]])), {
    Image: "busybox",
    Labels: { tier: "tool", "skein.network": "back:db:sql" },
    HostConfig: { NetworkMode: "bridge", Memory: 7 },
    NetworkingConfig: { EndpointsConfig: {} },
  });
});

test("withClusterNetworks: preserves local networks and existing label entries", (t) => {
  const body = {
    Labels: { "skein.network": "other" },
    HostConfig: { NetworkMode: "back" },
    NetworkingConfig: { EndpointsConfig: { back: {}, mine: { Aliases: ["x"] }, front: {} } },
  };
  const networks = new Map([
    ["back", network("back")],
    ["front", network("front")],
  ]);

  t.deepEqual(withClusterNetworks(body, networks), {
    Labels: { "skein.network": "other,back,front" },
    HostConfig: { NetworkMode: "mine" },
    NetworkingConfig: { EndpointsConfig: { mine: { Aliases: ["x"] } } },
  });
});

test("withClusterNetworks: rejects non-attachable networks, internal networks and static addresses", (t) => {
  const body = (endpoint: object = {}): Record<string, unknown> => ({
    HostConfig: { NetworkMode: "back" },
    NetworkingConfig: { EndpointsConfig: { back: endpoint } },
  });
  const refusal = (spec: object, endpoint?: object): string | undefined =>
    t.throws(() => withClusterNetworks(body(endpoint), new Map([["back", network("back", spec)]])))
      ?.message;

  t.regex(
    refusal({ attachable: false }) ?? "",
    /^Could not attach to network back: .*--attachable$/,
  );
  t.regex(refusal({ internal: true }) ?? "", /network back is internal/);
  t.regex(refusal({}, { IPAMConfig: { IPv4Address: "10.0.0.9" } }) ?? "", /leave out --ip/);
});
