import { spawn } from "node:child_process";
import { once } from "node:events";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { groupOf, joinableDirectory } from "./processes.ts";
import { environment } from "./shell.ts";

/** Reserved names (RFC 6761, 6762 and 8375, and ICANN's `internal`), and reverse lookups of the rig's addresses. */
const RESERVED = /\.(test|invalid|example|localhost|local|internal|arpa)$/;
/** The question in a line of tcpdump, as in `12+ [1au] AAAA? registry.example. (34)`. */
const QUESTION = /\? (\S+)\. \(\d+\)$/;
const JOIN_SCRIPT = 'echo $$ > "$0/cgroup.procs"; exec "$@"';

/** Public names that the rigs of this process have looked up, each with its place. */
const recorded = new Set<string>();

/** False for reserved names, and for the names of services, which a container's resolver may pass on. */
export function isPublicName(name: string): boolean {
  return /^(?!tasks\.).+\.[a-z]{2,}$/.test(name) && !RESERVED.test(name);
}

/** Returns the public names that were looked up since the last call, as `NAME on PLACE`. */
export function takePublicLookups(): readonly string[] {
  const lookups = [...recorded];
  recorded.clear();
  return lookups;
}

export interface Tap {
  /** A host's name, or "the uplink". */
  readonly place: string;
  /** A process in the network namespace of `device`. */
  readonly pid: number;
  readonly device: string;
}

/**
 * Records the DNS queries on a device until the rig goes down. It does not answer them: a server
 * would take port 53 from the tests that need it, and a refused query fails at once.
 */
export async function recordLookups(slot: number, { place, pid, device }: Tap): Promise<void> {
  // The switch's cgroup, because a host's crash kills the processes in its own.
  const group = await joinableDirectory(groupOf(slot, "switch", "daemon"));
  const tcpdump = ["tcpdump", "-lnpt", "--immediate-mode", "-s", "512", "-i", device];
  const command = ["nsenter", "--target", String(pid), "--net", ...tcpdump, "udp dst port 53"];
  const child = spawn("sh", ["-c", JOIN_SCRIPT, group, ...command], {
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: environment(),
  });
  createInterface(child.stdout).on("line", (line) => {
    const name = QUESTION.exec(line)?.[1]?.toLowerCase() ?? "";
    if (isPublicName(name)) recorded.add(`${name} on ${place}`);
  });
  let stderr = "";
  const isListening = new Promise<boolean>((resolve) => {
    child.stderr.on("data", (text: Buffer) => {
      if ((stderr += text.toString()).includes("listening on")) resolve(true);
    });
  });
  if (!(await Promise.race([isListening, once(child, "close").then(() => false)])))
    throw new Error(`Cannot record the lookups on ${place}: ${stderr}`);
  child.unref();
  for (const pipe of [child.stdout, child.stderr]) if (pipe instanceof Socket) pipe.unref();
}
