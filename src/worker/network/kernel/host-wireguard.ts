import { pid } from "node:process";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import { joinHostPort } from "../../../base/notation/host-port.ts";
import { textBefore } from "../../../base/text.ts";
import { isWireGuardKey } from "../../../model/node/wireguard-keys.ts";
import type { WireGuardPeer } from "../../overlay/wireguard-plan.ts";
import { listingOf } from "../links/listing.ts";
import { checkPrograms } from "./host-support.ts";
import type { WireGuard, WireGuardState, WireGuardSpec } from "./kernel.ts";
import { outputOf, type ProgramResult, type Run } from "./programs.ts";

/** Includes the pid, because several daemons may probe the same host. */
const PROBE_DEVICE = `skwp${pid}`;
/** Fallback if the kernel module is missing. */
const USERSPACE_PROGRAM = "wireguard-go";

/**
 * Waits up to 1 s for a previous instance to exit, because it would delete the new instance's
 * socket.
 */
const START_USERSPACE = `for i in 1 2 3 4 5 6 7 8 9 10; do
  [ -S "/var/run/wireguard/$0.sock" ] || break
  sleep 0.1
done
exec ${USERSPACE_PROGRAM} "$0"`;

/**
 * `wg` opens its configuration by path, which fails for the socket that Node.js uses as stdin.
 * `cat` provides a pipe.
 */
const CONFIGURE = 'cat | wg syncconf "$0" /dev/stdin';

/** The interface needs IPv6 even if the host disables it by default. */
const ENABLE_IPV6 = 'echo 0 > "/proc/sys/net/ipv6/conf/$0/disable_ipv6"';

/** Errors of `wg show` for a missing interface, or one of another type. */
const NOT_WIREGUARD = /No such (device|file)|not supported/i;
/** Source: wg(8), "show". */
const PEER_FIELDS = 8;
/** Opens the path through NAT, and keeps it open: Linux forgets an unanswered UDP flow after 30 s. */
const KEEPALIVE_SECONDS = 25;

/**
 * Configures WireGuard through iproute2 and wireguard-tools. Private keys pass only through pipes,
 * never through arguments, files or errors.
 */
export class HostWireGuard implements WireGuard {
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  async lack(signal: AbortSignal): Promise<string | undefined> {
    const missing = await checkPrograms(this.#run, ["wg"], signal);
    if (missing !== undefined) return `${missing}, then restart skeind`;
    if ((await this.#run(["test", "-d", "/proc/sys/net/ipv6"], "", signal)).code !== 0) {
      return "the kernel has no IPv6, which nodes use within WireGuard";
    }
    try {
      await this.create(PROBE_DEVICE, "", signal);
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      return messageOf(error);
    } finally {
      await this.#run(["ip", "link", "del", PROBE_DEVICE], "", signal);
    }
  }

  async look(device: string, signal: AbortSignal): Promise<WireGuardState | undefined> {
    const dump = await this.#run(["wg", "show", device, "dump"], "", signal);
    if (dump.code !== 0) {
      if (NOT_WIREGUARD.test(dump.stderr)) return undefined;
      throw new OperationalError("unavailable", `wg show ${device}: ${firstErrorLine(dump)}`);
    }
    const [own = [], ...peers] = dump.stdout
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => line.split("\t"));
    const [privateKey = "", , port = ""] = own;
    if (!/^\d+$/.test(port) || peers.some((fields) => fields.length < PEER_FIELDS))
      throw new OperationalError(
        "unavailable",
        `Cannot understand the output of 'wg show ${device}'`,
      );
    const argv = ["ip", "-6", "-j", "address", "show", "dev", device, "scope", "global"];
    return {
      privateKey,
      port: Number(port),
      addresses: (await listingOf(this.#run, argv, signal))
        .flatMap((link) => link.at("addr_info").items())
        .map((each) => `${each.at("local").text()}/${each.at("prefixlen").number()}`),
      peers: new Map(peers.map(([key = "", , , allowed = ""]) => [key, allowed])),
      paths: new Map(
        peers.map(([key = "", , endpoint = "", , seconds]) => [
          key,
          { endpoint, handshakeMs: Number(seconds) * 1000 },
        ]),
      ),
    };
  }

  async create(device: string, alias: string, signal: AbortSignal): Promise<void> {
    // Delete any existing interface with this name.
    await this.#run(["ip", "link", "del", device], "", signal);
    const argv = ["ip", "link", "add", device, "type", "wireguard"];
    const added = await this.#run(argv, "", signal);
    if (added.code !== 0) await this.#startUserspace(device, firstErrorLine(added), signal);
    await this.#ip(["link", "set", device, "alias", alias], signal);
  }

  async configure(spec: WireGuardSpec, signal: AbortSignal): Promise<void> {
    const { device, address, mtu, alias, staleEndpoints = [] } = spec;
    const existing = await outputOf(this.#run, ["wg", "show", device, "peers"], "", signal);
    const kept = new Set(existing.split("\n").filter((key) => !staleEndpoints.includes(key)));
    await this.#run(["sh", "-c", ENABLE_IPV6, device], "", signal);
    await this.#ip(["link", "set", device, "mtu", String(mtu), "alias", alias], signal);
    const { code, stderr } = await this.#run(
      ["sh", "-c", CONFIGURE, device],
      configurationOf(spec, kept),
      signal,
    );
    if (code !== 0) {
      throw new OperationalError("unavailable", `wg syncconf ${device}: ${stderr.trim()}`);
    }
    await this.#ip(["link", "set", device, "up"], signal);
    await this.#ip(["address", "replace", address, "dev", device, "nodad"], signal);
  }

  async #startUserspace(device: string, reason: string, signal: AbortSignal): Promise<void> {
    const started = await this.#run(["sh", "-c", START_USERSPACE, device], "", signal);
    if (started.code === 0) return;
    const remedy = `run 'modprobe wireguard', or install ${USERSPACE_PROGRAM}`;
    const problem = started.code === 127 ? "is not installed" : "does not run here";
    throw new OperationalError(
      "unimplemented",
      `the kernel has no WireGuard (${reason}), and ${USERSPACE_PROGRAM} ${problem}: ${remedy}`,
    );
  }

  async #ip(argv: readonly string[], signal: AbortSignal): Promise<void> {
    await outputOf(this.#run, ["ip", ...argv], "", signal);
  }
}

function firstErrorLine({ stderr }: ProgramResult): string {
  return textBefore(stderr.trim(), "\n");
}

/** Omits the endpoints of the peers in `kept`. Source: wg(8), "CONFIGURATION FILE FORMAT". */
export function configurationOf(
  { privateKey, port, peers }: Pick<WireGuardSpec, "privateKey" | "port" | "peers">,
  kept?: ReadonlySet<string>,
): string {
  const own = ["[Interface]", `PrivateKey = ${privateKey}`, `ListenPort = ${port}`];
  return [...own, ...peers.flatMap((peer) => peerLines(peer, port, kept)), ""].join("\n");
}

function peerLines(
  { publicKey, inside, nodeAddress }: WireGuardPeer,
  port: number,
  kept?: ReadonlySet<string>,
): string[] {
  if (!isWireGuardKey(publicKey)) return [];
  return [
    "[Peer]",
    `PublicKey = ${publicKey}`,
    `AllowedIPs = ${inside}/128`,
    ...(kept?.has(publicKey) ? [] : [`Endpoint = ${joinHostPort(nodeAddress, port)}`]),
    `PersistentKeepalive = ${KEEPALIVE_SECONDS}`,
  ];
}
