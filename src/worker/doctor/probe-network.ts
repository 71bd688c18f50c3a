import { readFile, realpath } from "node:fs/promises";
import { getuid } from "node:process";
import { messageOf } from "../../base/errors.ts";
import type { HostFacts, NetworkFacts, Port, PortFacts } from "../diagnosis/host-facts.ts";
import { OVERLAY_PROGRAMS } from "../diagnosis/packages.ts";
import { JsonView } from "../engine/json-view.ts";
import { checkKernel, checkPrograms } from "../network/kernel/host-support.ts";
import { HostWireGuard } from "../network/kernel/host-wireguard.ts";
import { outputOf, type Run } from "../network/kernel/programs.ts";

/** State of a listening socket in /proc/net/tcp. */
const TCP_LISTEN = "0A";

/** Runs the same probes as the daemon at its start. */
export async function probeNetwork(run: Run, signal: AbortSignal): Promise<NetworkFacts> {
  const isRoot = getuid?.() === 0;
  const programs = await checkPrograms(run, OVERLAY_PROGRAMS, signal);
  const conntrack = await checkPrograms(run, ["conntrack"], signal);
  if (!isRoot || programs !== undefined) return { isRoot, programs, conntrack };
  const kernel = await checkKernel(run, signal);
  // Not interruptible, so that the probe always deletes its interface.
  const encryption = await new HostWireGuard(run)
    .lack(new AbortController().signal)
    .catch(messageOf);
  return { isRoot, conntrack, kernel, encryption };
}

/** Reads the socket tables: binding the port could take it from a daemon that is starting. */
export async function probePort(run: Run, target: Port, signal: AbortSignal): Promise<PortFacts> {
  const { protocol, port } = target;
  const tables = await Promise.all(
    [protocol, `${protocol}6`].map((name) => readFile(`/proc/net/${name}`, "utf8").catch(() => "")),
  );
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const isInUse = tables
    .join("\n")
    .split("\n")
    .some((line) => {
      const [, local = "", , state] = line.trim().split(/\s+/, 4);
      return local.endsWith(suffix) && (protocol === "udp" || state === TCP_LISTEN);
    });
  if (!isInUse) return { ...target, isInUse };
  const argv = ["ss", "-lnp", `--${protocol}`, `sport = :${port}`];
  const sockets = await outputOf(run, argv, "", signal).catch(() => "");
  const [, name, pid] = /\("([^"]+)",pid=(\d+)/.exec(sockets) ?? [];
  return { ...target, isInUse, owner: name === undefined ? undefined : { name, pid: Number(pid) } };
}

/** Returns the processes that listen on a Unix socket. */
export async function probeSocketOwners(
  run: Run,
  path: string,
  signal: AbortSignal,
): Promise<readonly number[]> {
  // The client may reach the socket through a link, such as /var/run.
  const wanted = await realpath(path).catch(() => path);
  const sockets = await outputOf(run, ["ss", "-lnp", "--unix"], "", signal).catch(() => "");
  return sockets
    .split("\n")
    .filter((line) => line.includes(` ${path} `) || line.includes(` ${wanted} `))
    .flatMap((line) => [...line.matchAll(/,pid=(\d+)/g)].map(([, pid]) => Number(pid)));
}

/** Finds the interface that has `address`, or else that of the default route. */
export async function probeUplink(
  run: Run,
  address: string | undefined,
  signal: AbortSignal,
): Promise<HostFacts["uplink"]> {
  const ip = async (...args: string[]): Promise<JsonView[]> =>
    JsonView.parse(await outputOf(run, ["ip", "-j", ...args], "", signal).catch(() => "")).items();
  const links = await ip("address");
  const [route] = [
    ...(await ip("route", "show", "default")),
    ...(await ip("-6", "route", "show", "default")),
  ];
  const hasAddress = (link: JsonView): boolean =>
    link
      .at("addr_info")
      .items()
      .some((each) => each.at("local").text() === address);
  const link =
    links.find(hasAddress) ??
    links.find((each) => each.at("ifname").text() === route?.at("dev").text());
  if (!link) return undefined;
  const isIpv6Only = link
    .at("addr_info")
    .items()
    .every((each) => each.at("family").text() === "inet6");
  return {
    name: link.at("ifname").text(),
    mtu: link.at("mtu").number(),
    ...(isIpv6Only && { isIpv6Only }),
  };
}
