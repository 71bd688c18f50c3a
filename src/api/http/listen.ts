import { once } from "node:events";
import { chmod, chown, mkdir, readFile, rm, stat } from "node:fs/promises";
import { connect, isIPv4, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { dirname } from "node:path";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { parseHostPort } from "../../base/notation/host-port.ts";
import type { Log } from "../../system/log.ts";

/** Owner and group only: access to the API is equivalent to root on this host. */
const SOCKET_MODE = 0o660;
/** Used if it exists and no other group was chosen. */
const DEFAULT_GROUP = "docker";

type ListenAddress = { readonly path: string } | { readonly host: string; readonly port: number };

interface ListenOptions {
  readonly log: Log;
  /** True if clients authenticate over TLS. Otherwise only loopback addresses are allowed. */
  readonly secured: boolean;
  /** Group that may use a Unix socket, by name or number. */
  readonly group?: string | undefined;
  /** File descriptors by path. These sockets keep their file, with its owner and mode. */
  readonly inheritedSockets?: ReadonlyMap<string, number> | undefined;
}

/**
 * Expands `localhost` to 127.0.0.1 and, with IPv6, ::1. It is never resolved, because DNS or
 * /etc/hosts could map it to a public address.
 */
export function addressesOf(
  hosts: readonly string[],
  hasIpv6 = hasIpv6Loopback(),
): readonly string[] {
  const addresses = hosts.flatMap((host) => {
    const [, port] = /^tcp:\/\/localhost:(\d{1,5})$/i.exec(host) ?? [];
    if (port === undefined) return [host];
    return [`tcp://127.0.0.1:${port}`, ...(hasIpv6 ? [`tcp://[::1]:${port}`] : [])];
  });
  return [...new Set(addresses)];
}

function hasIpv6Loopback(): boolean {
  return Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === "::1"),
  );
}

/** Listens on `unix:///path` or `tcp://host:port`. */
export async function listenOn(
  server: Server,
  host: string,
  options: ListenOptions,
): Promise<void> {
  const address = parseListenAddress(host, options.secured);
  const fd = "path" in address ? options.inheritedSockets?.get(address.path) : undefined;
  if ("path" in address && fd === undefined) return listenOnSocket(server, address.path, options);
  await bind(server, fd === undefined ? address : { fd }, host);
  options.log.info("API listening", { address: host });
}

/** Throws `invalidArgument` for a malformed address, or a public one that is not `secured`. */
export function parseListenAddress(host: string, secured: boolean): ListenAddress {
  const [, path] = /^unix:\/\/(\/.*)$/.exec(host) ?? [];
  if (path !== undefined) return { path };
  const parsed = parseHostPort(/^tcp:\/\/([^/]*)$/.exec(host)?.[1] ?? "");
  if (!parsed) {
    throw new OperationalError(
      "invalidArgument",
      `Cannot listen on "${host}": write unix:///path or tcp://host:port`,
    );
  }
  const address = parsed.writtenHost.replace(/^\[|\]$/g, "") || "0.0.0.0";
  const isLoopback = address === "::1" || (isIPv4(address) && address.startsWith("127."));
  if (!secured && !isLoopback) {
    throw new OperationalError(
      "invalidArgument",
      `Cannot listen on ${host} without TLS: anyone who can connect would have root access to this host. ` +
        "Use --tlsverify with --tlscacert, --tlscert and --tlskey, or an address such as 127.0.0.1. For tokens, add ,auth=token",
    );
  }
  return { host: address, port: parsed.port };
}

/** Returns undefined if no group was chosen and the default one does not exist. */
export async function socketGroupId(group: string | undefined): Promise<number | undefined> {
  const groupId = await groupIdOf(group ?? DEFAULT_GROUP);
  if (group !== undefined && groupId === undefined) {
    throw new OperationalError(
      "invalidArgument",
      `--group ${group}: this machine has no such group`,
    );
  }
  return groupId;
}

async function listenOnSocket(
  server: Server,
  path: string,
  { log, group }: ListenOptions,
): Promise<void> {
  const groupId = await socketGroupId(group);
  await mkdir(dirname(path), { recursive: true });
  await removeStale(path);
  await bind(server, { path }, path);
  await chmod(path, SOCKET_MODE);
  if (groupId !== undefined) {
    // May fail without root privileges. The owner can still use the socket.
    await chown(path, -1, groupId).catch((error: unknown) =>
      log.warn("cannot change the group of the API socket", { path, error: messageOf(error) }),
    );
  }
  log.info("API listening", { address: `unix://${path}` });
}

/** Removes a socket file left behind by a killed daemon. */
async function removeStale(path: string): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (!found) return;
  if (!found.isSocket()) {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot listen on ${path}: it is not a socket`,
    );
  }
  if (await isListening(path)) {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot listen on ${path}: another daemon is using it; stop it or choose another socket with --host`,
    );
  }
  await rm(path, { force: true });
}

async function isListening(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false; // Connection refused.
  } finally {
    socket.destroy();
  }
}

async function bind(
  server: Server,
  address: ListenAddress | { readonly fd: number },
  name: string,
): Promise<void> {
  const listening = once(server, "listening");
  server.listen(address);
  try {
    await listening;
  } catch (error) {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot listen on ${name}: ${messageOf(error)}`,
      { cause: error },
    );
  }
}

async function groupIdOf(name: string): Promise<number | undefined> {
  if (/^\d+$/.test(name)) return Number(name);
  const groups = await readFile("/etc/group", "utf8").catch(() => "");
  const line = groups.split("\n").find((each) => each.startsWith(`${name}:`));
  const id = Number(line?.split(":")[2] ?? NaN);
  return Number.isInteger(id) ? id : undefined;
}
