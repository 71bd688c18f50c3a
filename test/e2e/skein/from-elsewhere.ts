import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { attempt, type Outcome } from "../rig/shell.ts";
import type { Daemon } from "./daemon.ts";

/** Reaches the manager over TCP, as from another machine, with the programs in the folder's `bin`. */
export async function composeOverTcp(
  { socket, installation }: Pick<Daemon, "socket" | "installation">,
  folder: string,
  ...args: readonly string[]
): Promise<Outcome> {
  const proxy = createServer((client) =>
    pipeline(client, connect(socket), client, () => undefined),
  );
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const SKEIN_HOST = `tcp://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const command = [...installation.skein, ...args, "-f", join(folder, "compose.yaml")];
  return attempt(command, {
    env: { SKEIN_HOST, PATH: `${join(folder, "bin")}:${process.env["PATH"]}` },
  }).finally(() => proxy.close());
}
