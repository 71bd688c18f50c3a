import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { missingProgramsMessage, type Program } from "../../diagnosis/packages.ts";
import { PROBE } from "./host-rules.ts";
import { outputOf, type Run } from "./programs.ts";

const PROBE_DEVICE = "skeinprobe";
/** The kernel loads the driver, which then rejects this address. No interface is created. */
const INVALID_MAC = "00:00:00:00:00:00";
const LINK_TYPES = { bridge: [], veth: [], vxlan: ["id", "1", "dstport", "4789"] };
const NFT_MODULES = "nf_tables nft_chain_nat nft_nat nft_numgen nft_fib_inet";

/** Returns a message with the install command if any of `programs` does not run. */
export async function checkPrograms(
  run: Run,
  programs: readonly Program[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const missing: Program[] = [];
  for (const program of programs) {
    const flag = program === "ip" || program === "bridge" ? "-V" : "--version";
    try {
      await outputOf(run, [program, flag], "", signal);
    } catch (error) {
      signal.throwIfAborted();
      // A program that times out on a busy host is installed.
      if (errorCodeOf(error) !== "deadlineExceeded") missing.push(program);
    }
  }
  if (missing.length === 0) return undefined;
  const osRelease = await outputOf(run, ["cat", "/etc/os-release"], "", signal).catch(() => "");
  return missingProgramsMessage(missing, osRelease);
}

/** Returns a message with the fix if the kernel cannot run overlays. Needs root, `ip` and `nft`. */
export async function checkKernel(run: Run, signal: AbortSignal): Promise<string | undefined> {
  const missing: string[] = [];
  for (const [type, args] of Object.entries(LINK_TYPES)) {
    const add = ["ip", "link", "add", PROBE_DEVICE, "address", INVALID_MAC, "type", type, ...args];
    const message = await outputOf(run, add, "", signal).catch(messageOf);
    signal.throwIfAborted();
    if (message.includes("Operation not permitted")) {
      return "changing the network is not permitted: grant the capability CAP_NET_ADMIN";
    }
    if (/Unknown device type|not supported/i.test(message)) missing.push(type);
  }
  if (missing.length > 0) {
    return `the kernel lacks ${missing.join(", ")}: run 'modprobe -a ${missing.join(" ")}'`;
  }
  try {
    await outputOf(run, ["nft", "-f", "-"], `${PROBE.join("\n")}\n`, signal);
    return undefined;
  } catch (error) {
    signal.throwIfAborted();
    const [cause] = messageOf(error).split(";", 1);
    return `nftables cannot translate addresses (${cause ?? ""}): run 'modprobe -a ${NFT_MODULES}'`;
  }
}
