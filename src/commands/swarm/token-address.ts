import { hostOf, joinHostPort } from "../../base/notation/host-port.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import { LABELS } from "../../model/labels/table.ts";

const CLOSED =
  "The managers have no port for tokens, unless you have given skeind one. To open it:\n" +
  "  skein swarm update --token-port 2376\n";

/** Says where a client uses a token. Returns "" on failure, because the token exists by now. */
export async function addressNote(client: EngineClient): Promise<string> {
  try {
    const port = LABELS.tokenPort.read((await client.get<Swarm>("/swarm")).Spec.Labels);
    if (port === 0) return CLOSED;
    const hosts = (await client.get<Node[]>("/nodes")).flatMap(({ ManagerStatus: manager }) =>
      manager?.Addr ? `tcp://${joinHostPort(hostOf(manager.Addr), port)}` : [],
    );
    return (
      `Clients set SKEIN_HOST=${hosts.sort().join()}\n` +
      `From another network, use the managers' public addresses, and admit TCP ${port} in their firewalls.\n`
    );
  } catch {
    return "";
  }
}
