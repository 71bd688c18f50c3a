import test from "ava";
import { must } from "../../src/base/assert.ts";
import { IssuanceStatus_State, makeIssuanceStatus } from "../../src/model/generated/types.ts";
import type { RootCA } from "../../src/model/generated/types.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { rotateRoot } from "../random-runs/roots-workload.ts";
import { forSeeds } from "../support/seeds.ts";

const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

function rootOf(cluster: SimCluster): RootCA | undefined {
  return cluster.view((tx) => tx.clusters.all()[0]?.rootCa);
}

/** Counts the certificates that each node is issued from now on. */
function countCertificates(cluster: SimCluster): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  cluster.sim.logBook.onLine(({ message, fields }) => {
    if (message !== "certificate issued") return;
    const nodeId = String(fields.nodeId);
    counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
  });
  return counts;
}

/** Fails the run when a node rejects a peer's certificate. */
function failOnRejectedCertificate(cluster: SimCluster): void {
  cluster.sim.logBook.onLine(({ source, message, fields }) => {
    const line = `${message} ${String(fields.reason)} ${String(fields.error)}`;
    if (line.includes("issued by another root")) cluster.sim.fail(new Error(`${source}: ${line}`));
  });
}

async function rotate(cluster: SimCluster): Promise<void> {
  const { operator, sim } = cluster;
  await sim.finish(rotateRoot(operator, sim.fork("rotation")));
}

/** Makes the other managers renew their certificates, as they do halfway to expiry. */
async function renewManagers(cluster: SimCluster, away: SimMachine): Promise<void> {
  const isPresent = (each: SimMachine): boolean => each.name.startsWith("m") && each !== away;
  const managers = cluster.machines.filter(isPresent);
  const ids = managers.map((machine) => cluster.nodeIdOf(machine));
  const counts = countCertificates(cluster);
  const { store } = must(cluster.managerOf(must(cluster.leader, "a leader")), "its manager");
  await cluster.sim.finish(
    store.update((tx) => {
      const status = makeIssuanceStatus({ state: IssuanceStatus_State.ROTATE });
      for (const id of ids) {
        const node = must(tx.nodes.get(id), "a manager's node");
        tx.update("node", { ...node, certificate: { ...node.certificate!, status } });
      }
    }),
  );
  const areRenewed = (): boolean => ids.every((id) => counts.has(id));
  await cluster.sim.runUntil(areRenewed, 60_000, "renewed managers");
}

test.serial(
  "root rotation: slow nodes get one new certificate each, and no certificate is rejected",
  async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const cluster = await SimCluster.boot(seed, { engine: { answerMs: 12_000 } });
      const counts = countCertificates(cluster);
      failOnRejectedCertificate(cluster);

      await rotate(cluster);
      const isRotated = (): boolean =>
        cluster.leader !== undefined && rootOf(cluster)?.rootRotation === undefined;
      await cluster.sim.runUntil(isRotated, 120_000, "the next root");
      await cluster.converge(90_000);

      t.deepEqual([...counts.values()], [1, 1, 1, 1, 1, 1], `seed ${seed}`);
    });
  },
);

/**
 * Rotates the root. Isolates `away` after it has its new certificate but before the rotation ends.
 */
async function rotateWithout(cluster: SimCluster, away: SimMachine): Promise<void> {
  const slow = cluster.machine("w2");
  slow.pause();
  await rotate(cluster);
  const root = text(rootOf(cluster)?.rootRotation?.caCert);
  const hasReported = (): boolean => {
    const node = cluster.view((tx) => tx.nodes.get(cluster.nodeIdOf(away)));
    const key = text(node?.description?.tlsInfo?.certIssuerPublicKey);
    return key !== "" && atob(root.split("\n")[1]!).includes(key);
  };
  await cluster.sim.runUntil(hasReported, 30_000, "a new certificate");
  const others = cluster.machines.filter((each) => each !== away).map(({ name }) => name);
  cluster.network.links.partition([away.name], others);
  slow.resume();
  const isRotated = (): boolean => rootOf(cluster)?.rootRotation === undefined;
  await cluster.sim.runUntil(isRotated, 60_000, "the next root");
}

for (const name of ["w3", "m3"]) {
  test.serial(
    `root rotation: ${name} reconnects after missing the end of a rotation and a certificate renewal`,
    async (t) => {
      await forSeeds(t, 5, async (seed) => {
        const cluster = await SimCluster.boot(seed);
        const away = cluster.machine(name);
        await rotateWithout(cluster, away);
        await cluster.sim.advance(5_000);

        await renewManagers(cluster, away);
        await cluster.sim.advance(5_000);
        cluster.heal();
        await cluster.converge(60_000);
      });
    },
  );
}
