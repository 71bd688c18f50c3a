import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { JsonView } from "../../engine/json-view.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import { BRIDGE_PREFIX } from "../../overlay/network-plan.ts";
import type { Link, TunnelSpec } from "../kernel/kernel.ts";
import { outputOf, type Run } from "../kernel/programs.ts";
import { listingOf } from "./listing.ts";

/** Prints the sysctls that `configureBridge` sets, for each bridge on which they are writable. */
const MESH_SETTINGS = `
for path in /proc/sys/net/ipv4/conf/${BRIDGE_PREFIX}*; do
  [ -w "$path/rp_filter" ] || continue
  # dash reads one byte at a time, gets only the first from a sysctl, and reports a failure.
  localnet= filter=
  read -r localnet < "$path/route_localnet"; read -r filter < "$path/rp_filter"
  [ -n "$filter" ] || continue
  echo "\${path##*/} $localnet $filter"
done`;

/** Exit code of `ip` for a request that the kernel has rejected. Source: ip(8), "EXIT STATUS". */
const REJECTED = 2;

interface KnownTunnel {
  readonly settings: Pick<Link, "vxlanId" | "port" | "local" | "over">;
  /** Interface index at the first listing. Another index means that the tunnel was replaced. */
  index?: number;
}

/**
 * Lists interfaces and creates tunnels, without `ip -details`: with Ubuntu 24.04's iproute2 on Linux
 * 6.14 or newer, that option crashes or prints invalid JSON for any VXLAN interface. So a tunnel's
 * VXLAN settings are known only after this process has created or adopted it.
 */
export class HostLinks {
  readonly #run: Run;
  readonly #tunnels = new Map<string, KnownTunnel>();

  constructor(run: Run) {
    this.#run = run;
  }

  async list(signal: AbortSignal): Promise<readonly Link[]> {
    const ip = (...args: string[]): Promise<readonly JsonView[]> =>
      listingOf(this.#run, ["ip", "-j", ...args], signal);
    const links = await ip("address", "show");
    // Every host has at least a loopback interface.
    if (links.length === 0 || links.some((json) => nameOf(json) === ""))
      throw new OperationalError(
        "unavailable",
        "Cannot understand the output of 'ip -j address show'",
      );
    const [named, bridges, tunnels, ports, settings] = await Promise.all([
      ip("link", "show"), // The listing of addresses omits aliases.
      ip("link", "show", "type", "bridge"),
      ip("link", "show", "type", "vxlan"),
      // Prints only the attributes of bridge ports, and nothing of VXLAN.
      listingOf(this.#run, ["bridge", "-j", "-d", "link", "show"], signal),
      // With `env`, an idle shell starts the script. See `fitsShell`.
      outputOf(this.#run, ["env", "sh", "-c", MESH_SETTINGS], "", signal),
    ]);
    const kinds = new Map<string, Link["kind"]>([
      ...bridges.map((json) => [nameOf(json), "bridge"] as const),
      ...tunnels.map((json) => [nameOf(json), "vxlan"] as const),
    ]);
    const aliases = new Map(named.map((json) => [nameOf(json), json.at("ifalias").text()]));
    const learning = new Set(ports.filter((json) => json.at("learning").isTrue()).map(nameOf));
    const meshEnabled = new Map(
      settings.split("\n").map((line) => {
        const [bridge = "", ...values] = line.split(" ");
        return [bridge, values.join(" ") === "1 2"];
      }),
    );
    return links.map((json) => ({
      ...linkOf(json),
      ...this.#settingsOf(json),
      kind: kinds.get(nameOf(json)) ?? "other",
      alias: aliases.get(nameOf(json)) ?? "",
      isLearning: learning.has(nameOf(json)),
      admitsMesh: meshEnabled.get(nameOf(json)),
    }));
  }

  async putTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<void> {
    const { name, port, bridge, mtu, alias } = spec;
    await this.remove(name, signal);
    const fixed = ["dstport", String(port), "nolearning", "proxy"];
    await this.#ipLink(["add", name, ...vxlanArgs(spec), ...fixed], signal).catch(
      (error: unknown) => {
        if (!messageOf(error).includes("VNI already exists")) throw error;
        const remedy =
          "find it with 'ip link show type vxlan', and delete it if it is left from Docker's swarm mode";
        const text = `Another interface uses VXLAN id ${spec.vxlanId} on port ${port}: ${remedy}`;
        throw new OperationalError("unavailable", text, { cause: error });
      },
    );
    await this.#ipLink(["set", name, "mtu", String(mtu), "alias", alias, "master", bridge], signal);
    await this.disableLearning(name, signal);
    await this.#ipLink(["set", name, "up"], signal);
    this.#remember(spec);
  }

  /**
   * The kernel applies the local address and the underlying interface in place, and rejects another
   * VXLAN id or IP version. The port needs no check: it is fixed for the life of the tunnel's bridge.
   */
  async adoptTunnel(spec: TunnelSpec, signal: AbortSignal): Promise<boolean> {
    const argv = ["ip", "link", "set", spec.name, ...vxlanArgs(spec)];
    const { code, stderr } = await this.#run(argv, "", signal);
    if (code === REJECTED) return false;
    if (code !== 0)
      throw new OperationalError("unavailable", `ip link set ${spec.name}: ${stderr.trim()}`);
    this.#remember(spec);
    return true;
  }

  disableLearning(name: string, signal: AbortSignal): Promise<void> {
    return this.#ipLink(
      ["set", name, "type", "bridge_slave", "learning", "off", "fdb_flush"],
      signal,
    );
  }

  async remove(name: string, signal: AbortSignal): Promise<void> {
    this.#tunnels.delete(name);
    const { code, stderr } = await this.#run(["ip", "link", "del", name], "", signal);
    if (code === 0 || /Cannot find device|does not exist/.test(stderr)) return;
    throw new OperationalError("unavailable", `ip link del ${name}: ${stderr.trim()}`);
  }

  #remember({ name, vxlanId, port, local, over }: TunnelSpec): void {
    this.#tunnels.set(name, { settings: { vxlanId, port, local, over } });
  }

  #settingsOf(json: JsonView): KnownTunnel["settings"] | undefined {
    const known = this.#tunnels.get(nameOf(json));
    if (known === undefined) return undefined;
    const index = json.at("ifindex").number();
    known.index ??= index;
    return known.index === index ? known.settings : undefined;
  }

  async #ipLink(args: readonly string[], signal: AbortSignal): Promise<void> {
    await outputOf(this.#run, ["ip", "link", ...args], "", signal);
  }
}

function vxlanArgs({ vxlanId, local = "0.0.0.0", over }: TunnelSpec): readonly string[] {
  const deviceArgs = over === undefined ? [] : ["dev", over];
  return ["type", "vxlan", "id", String(vxlanId), "local", local, ...deviceArgs];
}

function nameOf(json: JsonView): string {
  return json.at("ifname").text();
}

function linkOf(json: JsonView): Omit<Link, "kind" | "alias"> {
  return {
    name: nameOf(json),
    mtu: json.at("mtu").number(),
    mac: json.at("address").text(),
    master: json.at("master").text() || undefined,
    up: json
      .at("flags")
      .items()
      .some((flag) => flag.text() === "UP"),
    addresses: json
      .at("addr_info")
      .items()
      .map((each) => bareAddress(each.at("local").text())),
  };
}
