import test from "ava";
import type { ServiceSpec } from "../../../src/cli/engine-api/service.ts";
import { UPDATE_FLAGS } from "../../../src/cli/flags/service-update-flags.ts";
import { service } from "../../cli/cluster.ts";
import { skein } from "../../cli/run-in-process.ts";

/** Values of `--NAME-add` and `--NAME-rm` that refer to the same entry. */
const PAIRS: Readonly<Record<string, readonly [added: string, removed: string]>> = {
  label: ["a=b", "a"],
  "container-label": ["a=b", "a"],
  env: ["A=b", "A"],
  group: ["audio", "audio"],
  sysctl: ["net.core.somaxconn=256", "net.core.somaxconn"],
  ulimit: ["nofile=10", "nofile"],
  network: ["back", "back"],
  secret: ["key", "key"],
  config: ["site", "site"],
  host: ["db:192.0.2.1", "db"],
  dns: ["192.0.2.53", "192.0.2.53"],
  "dns-option": ["ndots:2", "ndots:2"],
  "dns-search": ["example.com", "example.com"],
  "generic-resource": ["gpu=2", "gpu"],
  constraint: ["node.role==worker", "node.role==worker"],
  "placement-pref": ["spread=node.id", "spread=node.id"],
  mount: ["src=new,dst=/data", "/data"],
  publish: ["8080:80", "80"],
};

async function updated(spec: ServiceSpec, ...flags: readonly string[]): Promise<ServiceSpec> {
  const { stderr, daemon } = await skein(["service", "update", "-d", ...flags, "web"], {
    routes: {
      "GET /services/web": { json: service(spec) },
      "GET /networks/back": { json: { Id: "net1", Name: "back" } },
      "GET /secrets": { json: [{ ID: "s1", Spec: { Name: "key" } }] },
      "GET /configs": { json: [{ ID: "c1", Spec: { Name: "site" } }] },
      "POST /services/service1/update": { json: {} },
    },
  });
  if (stderr !== "") throw new Error(stderr);
  return daemon.requests.at(-1)?.body as ServiceSpec;
}

for (const { name: rm } of Object.values(UPDATE_FLAGS).filter(({ name }) => name.endsWith("-rm"))) {
  const name = rm.slice(0, -"-rm".length);
  test(`service update: --${rm} applies before --${name}-add`, async (t) => {
    const [added, removed] = PAIRS[name]!;
    const withEntry = await updated(service().Spec, `--${name}-add`, added);

    t.notDeepEqual(await updated(withEntry, `--${rm}`, removed), withEntry);
    t.deepEqual(await updated(withEntry, `--${name}-add`, added, `--${rm}`, removed), withEntry);
  });
}
