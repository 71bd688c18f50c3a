import test from "ava";
import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  type ContainerSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { specGateObstacle } from "../../src/model/node/lease-gate.ts";
import {
  extendedDeadline,
  gatedLifetimeMs,
  leaseLifetimeMs,
  restartLeaseMs,
} from "../../src/model/node/leases.ts";

function database(container: Partial<ContainerSpec> = {}, labels = {}): Task {
  return makeTask({
    serviceAnnotations: makeAnnotations({ labels: { "skein.standby": "auto", ...labels } }),
    spec: makeTaskSpec({ container: makeContainerSpec(container) }),
  });
}

function binding(source: string, readonly: boolean): Task {
  return database({
    mounts: [makeMount({ type: Mount_Type.BIND, source, target: "/a", readonly })],
  });
}

test("gate: only a task without another way out may have one", (t) => {
  for (const task of [database({ capabilityAdd: ["CAP_NET_RAW"] }), binding("/srv/init", true)])
    t.is(specGateObstacle(task), undefined);
  for (const task of [
    database({ capabilityAdd: ["net_admin"] }),
    database({}, { "skein.at-most-one": "true" }),
    database({}, { "skein.privileged": "true" }),
    database({}, { "skein.ipc": "host" }),
    binding("/mnt/archive", false),
    binding("/var/run/docker.sock", true),
  ])
    t.truthy(specGateObstacle(task));
});

test("gate: a lease for a restart ends within the usual wait, also if it loses its gate", (t) => {
  const task = database();
  const leaseMs = restartLeaseMs(task, 20_000);
  t.true(gatedLifetimeMs(leaseMs) <= leaseLifetimeMs(task, 20_000));

  const gated = extendedDeadline(task, undefined, leaseMs, true);
  t.deepEqual(extendedDeadline(task, gated, 21_000, false), {
    stopAtMs: leaseMs,
    killAtMs: leaseMs,
  });
});
