import test from "ava";
import {
  makeOverlayChange,
  makeOverlayPort,
  makeOverlayService,
  type OverlayPort,
  type OverlayService,
} from "../../../src/model/generated/types.ts";
import { proxiedPorts, relayedPorts } from "../../../src/worker/overlay/balancers.ts";
import { OverlayTables } from "../../../src/worker/overlay/overlay-tables.ts";

const port = (published: number, ...addresses: string[]): OverlayPort =>
  makeOverlayPort({ protocol: "tcp", published, target: 80, addresses });

test("OverlayTables: a leader of an earlier release does not open a restricted port", (t) => {
  const tables = new OverlayTables();
  const receive = (isCurrent: boolean, service: Partial<OverlayService>): unknown => {
    const services = [makeOverlayService({ networkId: "mesh", serviceId: "web", ...service })];
    tables.apply(makeOverlayChange({ complete: true, hasRestrictedPorts: isCurrent, services }));
    return tables.services.get("mesh/web")?.ports;
  };
  const [open, restricted] = [port(1), port(2, "127.0.0.1/32")];

  t.deepEqual(receive(true, { ports: [open], restrictedPorts: [restricted] }), [open, restricted]);
  t.deepEqual(receive(false, { ports: [open, port(2), port(3)] }), [open, restricted]);
  t.deepEqual(receive(false, { ports: [port(2)] }), [restricted]);
  t.deepEqual(receive(true, { ports: [port(2)] }), [port(2)]);
});

test("mesh listeners: a restricted port is not relayed, and is proxied only on its addresses", (t) => {
  const service = {
    serviceId: "web",
    ports: [port(1), port(2, "127.0.0.1/32"), port(3, "127.0.0.1/32", "::1/128")],
    backends: ["10.0.0.5"],
    affinitySeconds: 0,
    keepsClient: false,
    proxyProtocol: 0,
  };
  const proxied = (proxyProtocol: number): readonly string[] =>
    proxiedPorts([{ ...service, proxyProtocol }]).map(
      ({ published, version, addresses }) => `${published} v${version} ${addresses?.join()}`,
    );

  t.deepEqual(relayedPorts([service]), [1]);
  t.deepEqual(proxied(0), ["3 v0 ::1/128"]);
  t.deepEqual(proxied(2), ["1 v2 undefined", "2 v2 127.0.0.1/32", "3 v2 127.0.0.1/32,::1/128"]);
});
