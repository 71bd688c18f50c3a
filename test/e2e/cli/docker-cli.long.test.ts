import type { ExecutionContext } from "ava";
import { compareCommand, type Command } from "./command.ts";
import { NETWORKS } from "./networks.ts";
import { SERVICES } from "./services.ts";
import { BothSides } from "./sides.ts";
import { LOCKED, LOCKING, NODES, OUTSIDE, SECRETS_AND_CONFIGS, SWARM } from "./swarm.ts";
import { importImage } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";

const rigTest = await rigTests();

async function assertSameOutput(
  t: ExecutionContext,
  sides: BothSides,
  commands: readonly Command[],
): Promise<void> {
  const differences: string[] = [];
  for (const command of commands) {
    const difference = await compareCommand(sides, command);
    if (difference !== undefined) differences.push(difference);
  }
  t.is(differences.join("\n\n"), "");
}

rigTest("docker CLI: service commands behave the same against Skein and Docker", async (t) => {
  await using sides = await BothSides.withSwarms();
  await Promise.all(
    [...sides.ours.hosts, ...sides.theirs.hosts].map(({ socketPath }) =>
      importImage(socketPath, ["rig.invalid/busybox:2"]),
    ),
  );
  await assertSameOutput(t, sides, SERVICES);
});

rigTest(
  "docker CLI: swarm, node, secret, config and network commands behave the same against Skein and Docker",
  async (t) => {
    await using sides = await BothSides.up();
    await assertSameOutput(t, sides, OUTSIDE);
    await sides.form();
    await assertSameOutput(t, sides, SECRETS_AND_CONFIGS);
    await assertSameOutput(t, sides, NETWORKS);
    await assertSameOutput(t, sides, SWARM);
    await assertSameOutput(t, sides, NODES);
    await assertSameOutput(t, sides, LOCKING);
    await sides.restart(3);
    await assertSameOutput(t, sides, LOCKED);
  },
);
