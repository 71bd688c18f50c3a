// `POST /containers/ID/port?number=N` upgrades to a TCP connection with that port of the container.
// No engine has this route. So its 404 sends the request through a passage, also on the container's node.

import type { Duplex } from "node:stream";
import { parsePortNumber } from "../../../base/notation/host-port.ts";
import { ApiError } from "../../api-error.ts";
import { callEngine } from "../call-engine.ts";
import type { LocalEngine } from "../local-engine.ts";
import { joinStreams } from "../upgrade.ts";
import type { ContainerRoute } from "./endpoints.ts";

export interface ContainerPort {
  readonly containerId: string;
  readonly pid: number;
  readonly port: number;
}

export type PortDialer = (target: ContainerPort, signal: AbortSignal) => Promise<Duplex>;

const UPGRADED = "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";

/** Resolves when the connection has ended. `signal` must abort when `client` closes. */
export async function tunnelPort(
  { engine, dialPort }: { readonly engine: LocalEngine; readonly dialPort: PortDialer },
  { version, reference: containerId, query }: ContainerRoute,
  client: Duplex,
  signal: AbortSignal,
): Promise<void> {
  const port = parsePortNumber(new URLSearchParams(query).get("number") ?? "");
  if (port === undefined) throw new ApiError(400, "number must be a port from 1 to 65535");
  const url = `${version}/containers/${containerId}/json`;
  const { value } = await callEngine(engine, { method: "GET", url, signal });
  const pid = (value as { State?: { Pid?: number } }).State?.Pid;
  if (!pid) throw new ApiError(409, `Container ${containerId.slice(0, 12)} is not running`);
  const socket = await dialPort({ containerId, pid, port }, signal);
  if (signal.aborted) return void socket.destroy();
  client.write(UPGRADED);
  await new Promise<void>((done) => joinStreams(engine.clock, client, { engine: socket }, done));
}
