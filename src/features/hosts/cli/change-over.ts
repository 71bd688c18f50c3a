import type { CommandContext } from "../../../cli/command.ts";
import type { NetworkResource, NodeFindings } from "../../../cli/engine-api/network.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { ENCRYPTED_BY_CLUSTER, ENCRYPTED_OPTION } from "../../../model/overlay-options.ts";
import { changeOverProblems, workingPaths } from "../core/change-over.ts";
import { nameOf } from "../core/nodes.ts";
import { waitFor } from "./host-loop.ts";

const WAIT = {
  what: "the networks",
  // Traffic is cut meanwhile. WireGuard repeats a handshake every 5 s.
  limitMs: 20_000,
  advice: "Open the ports between the nodes (docs/network/ports.md), then repeat this command.",
};

/** Waits until the recorded paths work with this setting. Fails if they do not. */
export type AwaitPaths = (encrypts: boolean) => Promise<void>;

/** Records the working paths of the networks that change if the cluster's setting becomes `target`. */
export async function recordPaths(context: CommandContext, target: boolean): Promise<AwaitPaths> {
  const { client } = context;
  const check = (id: string) => client.post<NodeFindings[]>(`/networks/${id}/check`, {});
  const names = new Map(
    (await client.get<Node[]>("/nodes")).map((node) => [node.ID, nameOf(node)]),
  );
  const pathsByNetwork = new Map<string, ReadonlySet<string>>();
  const networks = names.size > 1 ? await client.get<NetworkResource[]>("/networks") : [];
  for (const { Id, Driver, Options } of networks) {
    const option = Options?.[ENCRYPTED_OPTION] ?? "false";
    if (Driver !== "overlay" || option !== (target ? "false" : ENCRYPTED_BY_CLUSTER)) continue;
    const paths = workingPaths(await check(Id));
    if (paths.size > 0) pathsByNetwork.set(Id, paths);
  }
  return (encrypts) =>
    waitFor(context, WAIT, async () => {
      for (const [id, paths] of pathsByNetwork) {
        const problems = changeOverProblems(await check(id), paths, encrypts, names);
        if (problems.length > 0) return problems.join("\n");
      }
      return undefined;
    });
}
