import test from "ava";
import { must } from "../../../src/base/assert.ts";
import { errorCodeOf } from "../../../src/base/errors.ts";
import { featuresInUse } from "../../../src/manager/replicated-store/features-in-use.ts";
import { FEATURES, hasFeature } from "../../../src/model/node/features.ts";
import { memberStatus } from "../../../src/node/membership/phase.ts";
import { TokensService } from "../../../src/wire/generated/services.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import { drawClimate, runFaults } from "../../simulator/faults.ts";
import { SimRun } from "../../random-runs/run.ts";
import { forSeeds } from "../../support/seeds.ts";

const HASH = "hash";
const LIMIT_MS = 30_000;
const FAULTS = [
  "kill",
  "power",
  "pause",
  "split",
  "isolate",
  "oneWay",
  "flap",
  "reset",
  "slowDisk",
  "lossyLinks",
] as const;

async function create({ operator }: SimCluster, name: string): Promise<void> {
  const request = {
    name,
    hash: HASH,
    role: "viewer",
    stacks: [],
    domain: "",
    lifetimeMs: 3_600_000,
  };
  await operator.call(TokensService.Create, request);
}

async function revoke({ operator }: SimCluster, name: string): Promise<void> {
  await operator.call(TokensService.Revoke, { name });
}

/** Opens a request on every manager. Returns the machines on which it is still open. */
async function openStreams(cluster: SimCluster, name: string): Promise<ReadonlySet<string>> {
  const open = new Set<string>();
  for (const machine of cluster.machines) {
    const { tokens } = must(cluster.managerOf(machine), "no manager");
    const token = await cluster.sim.finish(tokens.check(name, HASH));
    tokens.watch(token, () => open.delete(machine.name));
    open.add(machine.name);
  }
  return open;
}

test.serial("token: streams survive an election, and end within a second of a revocation", (t) =>
  forSeeds(t, 1, async (seed) => {
    const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0 });
    const { sim, machines, network } = cluster;
    await sim.finish(create(cluster, "ci"));
    const open = await openStreams(cluster, "ci");
    const { name: former } = must(cluster.leader, "no leader");
    const others = machines.map(({ name }) => name).filter((name) => name !== former);

    network.links.partition([former], others);
    await sim.advance(1000);
    const { tokens } = must(cluster.managerOf(cluster.machine(former)), "no manager");
    const client = new AbortController();
    const abandoned = tokens.check("ci", HASH, client.signal);
    client.abort(new Error("left"));
    await t.throwsAsync(abandoned, { message: "left" }); // Without advancing the clock.
    await t.throwsAsync(sim.finish(tokens.check("ci", HASH)), { message: /has no leader/ });
    await sim.runUntil(() => !open.has(former), 4500, "the end of the stream that is cut off");
    await sim.advance(5000);
    t.deepEqual([...open], others);

    network.links.heal();
    await cluster.converge(LIMIT_MS);
    await sim.finish(revoke(cluster, "ci"));
    await sim.runUntil(() => open.size === 0, 1000, "the end of all streams");
  }),
);

test.serial("token: under faults, no manager accepts a revoked one or rejects a valid one", (t) =>
  forSeeds(t, 2, async (seed) => {
    const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0 });
    const { sim, operator } = cluster;
    const { clock } = sim.process("clients");
    const faults = new AbortController();
    const valid = new Set<string>();
    const revokedMs = new Map<string, number>();
    const errors: string[] = [];
    const administer = async (): Promise<void> => {
      for (let number = 0; !faults.signal.aborted; number++) {
        const name = `t${number}`;
        if (await operator.attempt(() => create(cluster, name))) valid.add(name);
        await clock.sleep(600, faults.signal);
        valid.delete(name);
        if (await operator.attempt(() => revoke(cluster, name))) revokedMs.set(name, sim.nowMs);
      }
    };
    const probe = async (): Promise<void> => {
      while (!faults.signal.aborted) {
        const revoked = [...revokedMs].filter(([, atMs]) => sim.nowMs - atMs >= 1000).slice(-3);
        for (const { tokens } of cluster.managers) {
          for (const [name] of revoked)
            tokens.check(name, HASH).then(
              () => errors.push(`accepted ${name}`),
              () => undefined,
            );
          for (const name of valid) {
            tokens.check(name, HASH).catch((error: unknown) => {
              if (errorCodeOf(error) === "unauthenticated" && valid.has(name))
                errors.push(`rejected ${name}`);
            });
          }
        }
        await clock.sleep(100, faults.signal);
      }
    };
    const clients = Promise.all([administer(), probe()]);
    await sim.runUntil(() => revokedMs.size > 0, LIMIT_MS, "the first revocation");

    await runFaults(
      cluster,
      drawClimate(sim.fork("climate"), FAULTS),
      15_000,
      new SimRun({ seed }),
    );
    cluster.heal();
    faults.abort();
    await sim.finish(clients);

    t.deepEqual(errors, []);
  }),
);

test.serial(
  "token: none is created beside an old manager, and none joins during the use",
  async (t) => {
    const cluster = await SimCluster.boot(1, { managers: 1, workers: 0 });
    const { sim } = cluster;
    await sim.finish(create(cluster, "ci"));
    await sim.runUntil(() => cluster.view(featuresInUse).includes(FEATURES.tokens.label), LIMIT_MS);
    const old = cluster.addMachine("m2");
    old.features = [];
    const fault = (): string => {
      const member = cluster.memberOf(old);
      return member ? memberStatus(member, "").error : "";
    };

    cluster.join(old, "manager", sim.fork("join"));
    await sim.runUntil(() => fault() !== "", LIMIT_MS);

    t.regex(fault(), /m2 cannot become a manager: .* \(used by token ci\)/);
    t.false(cluster.view((tx) => hasFeature(tx.nodes.get(cluster.nodeIdOf(old)), FEATURES.tokens)));
    await t.throwsAsync(sim.finish(create(cluster, "other")), {
      message: /API tokens: not supported by manager m2/,
    });
    await sim.finish(revoke(cluster, "ci"));
    await sim.runUntil(() => cluster.view(featuresInUse).length === 0, LIMIT_MS);
  },
);
