import { readFile, readlink } from "node:fs/promises";
import { OperationalError } from "../../../base/errors.ts";
import { listingOf } from "../links/listing.ts";
import type { NetworkNamespace } from "./kernel.ts";
import { outputOf, type Run } from "./programs.ts";
import { resolverScript } from "../../overlay/container-rules.ts";
import { bareAddress } from "../../overlay/addresses.ts";

/**
 * Arguments: device and address. The settings make the kernel update the neighbours' caches, and answer
 * ARP for a `replicaRoute` whatever the container has inherited from its host.
 */
const SET_MAC = `
{ echo 1 > "/proc/sys/net/ipv4/conf/$1/arp_notify"; } 2> /dev/null
{ echo 1 > "/proc/sys/net/ipv6/conf/$1/ndisc_notify"; } 2> /dev/null
for each in all "$1"; do echo 0 > "/proc/sys/net/ipv4/conf/$each/arp_ignore"; done 2> /dev/null
exec ip link set dev "$1" address "$2"`;

/** Leaves the engine's resolver in place if /proc is read-only. */
const REDIRECT = `setting=/proc/sys/net/ipv4/conf/all/route_localnet
[ ! -w $setting ] || { nft -f - && echo 1 > $setting; }`;

export interface FoundNamespace {
  /** Differs between all namespaces that exist at one time. */
  readonly id: string;
  /** Words that run a program in it. */
  readonly prefix: readonly string[];
}

export async function nsenterPrefix(namespace: NetworkNamespace): Promise<readonly string[]> {
  return namespace === "host" ? [] : (await findNamespace(namespace.pid)).prefix;
}

/** Rejects a pid in the host's own namespace, because the container's pid may have been reused. */
export async function findNamespace(pid: number): Promise<FoundNamespace> {
  const path = `/proc/${pid}/ns/net`;
  const [own, target] = await Promise.all([
    readlink("/proc/self/ns/net"),
    readlink(path).catch(() => undefined),
  ]);
  if (target === undefined || target === own) {
    throw new OperationalError("notFound", `Process ${pid} has no network of its own`);
  }
  return { id: target, prefix: ["nsenter", `--net=${path}`] };
}

/** Counts conntrack entries. Undefined on a kernel without CONFIG_NF_CONNTRACK_PROCFS. */
export async function countFlows(namespace: NetworkNamespace): Promise<number | undefined> {
  const path = `/proc/${namespace === "host" ? "self" : namespace.pid}/net/stat/nf_conntrack`;
  const [, count] =
    /^entries .*\n([0-9a-f]+) /.exec(await readFile(path, "utf8").catch(() => "")) ?? [];
  return count === undefined ? undefined : parseInt(count, 16);
}

export async function replaceMac(
  run: Run,
  namespace: NetworkNamespace,
  { from, to }: { readonly from: string; readonly to: string },
  signal: AbortSignal,
): Promise<void> {
  const prefix = await nsenterPrefix(namespace);
  const links = await listingOf(run, [...prefix, "ip", "-j", "link"], signal);
  const link = links.find((each) => each.at("address").text() === from);
  if (link === undefined) return;
  const device = link.at("ifname").text();
  await outputOf(run, [...prefix, "sh", "-c", SET_MAC, "sh", device, to], "", signal);
}

export async function redirectResolver(
  run: Run,
  namespace: NetworkNamespace,
  gateway: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const script = `${resolverScript(gateway).join("\n")}\n`;
  await outputOf(run, [...(await nsenterPrefix(namespace)), "sh", "-c", REDIRECT], script, signal);
}

export async function setMtu(
  run: Run,
  namespace: NetworkNamespace,
  { addresses, mtu }: { readonly addresses: readonly string[]; readonly mtu: number },
  signal: AbortSignal,
): Promise<void> {
  const prefix = await nsenterPrefix(namespace);
  const veth = await findVeth(run, prefix, addresses, signal);
  if (veth === undefined) return;
  const command = (device: string): string[] => [
    "ip",
    "link",
    "set",
    "dev",
    device,
    "mtu",
    String(mtu),
  ];
  await outputOf(run, [...prefix, ...command(veth.inner)], "", signal);
  // The host's end comes last, because a resync checks only that one.
  await outputOf(run, command(veth.outer), "", signal);
}

export async function enableHairpin(
  run: Run,
  namespace: NetworkNamespace,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const veth = await findVeth(run, await nsenterPrefix(namespace), addresses, signal);
  if (veth === undefined) return;
  await outputOf(run, ["bridge", "link", "set", "dev", veth.outer, "hairpin", "on"], "", signal);
}

export async function addRoutes(
  run: Run,
  namespace: NetworkNamespace,
  { family, commands }: { readonly family: 4 | 6; readonly commands: readonly string[] },
  signal: AbortSignal,
): Promise<number> {
  const argv = [...(await nsenterPrefix(namespace)), "ip", `-${family}`, "-force", "-batch", "-"];
  const { code, stderr } = await run(argv, `${commands.join("\n")}\n`, signal);
  if (code === 0) return commands.length;
  const errors = stderr
    .trim()
    .split("\n")
    .filter((line) => !line.startsWith("Command failed"));
  const failure = errors.find((line) => !line.endsWith("File exists"));
  if (failure === undefined) return commands.length - errors.length;
  throw new OperationalError("unavailable", `Cannot add routes in a container: ${failure}`);
}

/** Names both ends of the veth pair that has one of `addresses`. iproute2 reads `ifN` as an index. */
async function findVeth(
  run: Run,
  prefix: readonly string[],
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly inner: string; readonly outer: string } | undefined> {
  const bare = addresses.map(bareAddress);
  const link = (await listingOf(run, [...prefix, "ip", "-j", "address"], signal)).find((json) =>
    json
      .at("addr_info")
      .items()
      .some((each) => bare.includes(each.at("local").text())),
  );
  return link && { inner: link.at("ifname").text(), outer: `if${link.at("link_index").number()}` };
}
