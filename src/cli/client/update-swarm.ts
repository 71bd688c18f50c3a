import type { CommandContext } from "../command.ts";
import type { Swarm, SwarmSpec } from "../engine-api/swarm.ts";

/** Replaces the swarm's spec. Fails if the swarm has changed since `version`. */
export async function updateSwarm(
  { client }: CommandContext,
  version: Swarm["Version"],
  spec: SwarmSpec,
  rotate?: "worker" | "manager" | "unlockKey",
): Promise<void> {
  await client.post("/swarm/update", spec, {
    query: {
      version: version.Index ?? 0,
      rotateWorkerToken: rotate === "worker",
      rotateManagerToken: rotate === "manager",
      rotateManagerUnlockKey: rotate === "unlockKey",
    },
  });
}
