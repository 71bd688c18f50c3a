import test from "ava";
import type { ProxySettings } from "../../../src/model/proxy/settings.ts";
import type { RouteTable } from "../../../src/features/proxy/core/plan/route-table.ts";
import {
  wantedProxy,
  type WantedProxy,
} from "../../../src/features/proxy/core/plan/wanted-proxy.ts";

/** The most routes, each with its own certificate. */
function largest(nameLength: number, chainBytes: number): WantedProxy {
  const name = "x".repeat(nameLength);
  const upstream = {
    dnsName: name.slice(0, 133),
    virtualAddress: "10.100.100.100",
    isDualStack: true,
  };
  const routes = Array.from({ length: 250 }, (_, index) => ({
    host: `${index}${name}`,
    path: `/${name}`,
    port: 8000,
    upstream,
    isIncluded: true,
  }));
  const chain = `${"c".repeat(64)}\n`.repeat(chainBytes / 65);
  const certificates = routes.map(({ host }) => ({
    id: host.slice(0, 12),
    hostNames: [host],
    chain,
    key: "k".repeat(241),
  }));
  const settings = { image: "caddy" } as ProxySettings;
  return wantedProxy(settings, { routes } as unknown as RouteTable, certificates, "t");
}

test("wantedProxy: 250 ordinary routes leave room for all their certificates", (t) => {
  t.is(largest(30, 3700).omitted.length, 0);
});

test("wantedProxy: the longest routes with large certificates fit into a transaction", (t) => {
  t.true(largest(250, 6000).config.length < 1.49 * 2 ** 20);
});
