import { mkdir, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { messageOf } from "../../base/errors.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import { EXIT, ExitError, exitCodeOf, forEachItem } from "../../cli/exit.ts";
import { switchFlag, textFlag, valueFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { confirm } from "../../cli/commands/advice/confirm.ts";
import { DEFAULT_LOGIN, HostPrograms, parseLogin, type SwarmHost } from "./host-programs.ts";

export const ALL_FLAGS = {
  all: switchFlag("all", "Switch every host in turn, over SSH"),
  ssh: valueFlag(
    "ssh",
    `With --all, the login: [USER@]HOST[:PORT], with {address} or {hostname} (default "${DEFAULT_LOGIN}")`,
    parseLogin,
    { takes: "string" },
  ),
  before: textFlag("before", "With --all, a shell command to run here before each host"),
  after: textFlag("after", "With --all, a shell command to run here after each host"),
};

type AllFlags = FlagValues<typeof ALL_FLAGS>;

export interface AllHosts {
  readonly command: "takeover" | "handback";
  /** The hosts that are left, in the plan's order. */
  readonly hosts: readonly SwarmHost[];
  readonly flags: AllFlags & { readonly yes?: boolean };
  /** Further flags for the command on the other hosts. */
  readonly remoteFlags: readonly string[];
  /** Switches this host. Does nothing if it has switched. */
  readonly switchLocal: () => Promise<void>;
}

export function checkAllFlags({ all, ssh, before, after }: AllFlags): void {
  if (all !== true && (ssh ?? before ?? after) !== undefined)
    refuse("--ssh, --before and --after need --all");
}

/**
 * Switches the hosts one at a time, and stops at the first failure. A file names the host in
 * progress, because the plan omits it from its release on, when its last steps and `--after` remain.
 */
export async function switchAllHosts(context: CommandContext, run: AllHosts): Promise<void> {
  const programs = new HostPrograms(context, run.flags.ssh ?? DEFAULT_LOGIN);
  const file = join(context.env["HOME"] ?? homedir(), ".local/state/skein/switching-host.json");
  const last = await readHost(context, file);
  const isLeftOver = last !== undefined && !run.hosts.some(({ NodeID }) => NodeID === last.NodeID);
  const hosts = isLeftOver ? [last, ...run.hosts] : run.hosts;
  await checkHosts(context, programs, hosts, isLeftOver ? file : undefined);
  const remote = [run.command, "host", ...run.remoteFlags];
  // An unfinished switch ends first: its tasks are down, and the other hosts' plans refuse until then.
  const fresh = hosts.filter((host) => host !== last && host.IsUnfinished !== true);
  for (const [index, host] of hosts.entries()) {
    if (host === fresh[0]) await readPlans(context, programs, run, fresh);
    context.stdout.write(`\nHost ${index + 1} of ${hosts.length}: ${host.Hostname}\n`);
    try {
      if (host !== last) {
        if (!host.IsLocal) await programs.skein(host, [...remote, "--plan"]);
        if (!host.IsLocal && run.flags.yes !== true) await ask(context, `Switch ${host.Hostname}?`);
        await mkdir(dirname(file), { recursive: true });
        await writeFile(file, JSON.stringify(host), { flush: true });
        await programs.hook(host, "--before", run.flags.before);
      }
      await (host.IsLocal ? run.switchLocal() : programs.skein(host, [...remote, "--yes"]));
      await programs.hook(host, "--after", run.flags.after);
      await rm(file, { force: true });
    } catch (cause) {
      const next = `Stopped at host ${host.Hostname}. Run this command again to continue.`;
      const text = exitCodeOf(cause) === EXIT.interrupted ? next : `${messageOf(cause)}\n${next}`;
      throw new ExitError(text, exitCodeOf(cause), { cause });
    }
  }
}

/** A host's own plan may have more warnings and refusals than the plan that the operator has approved. */
async function readPlans(
  context: CommandContext,
  programs: HostPrograms,
  { command, remoteFlags, flags }: AllHosts,
  hosts: readonly SwarmHost[],
): Promise<void> {
  const others = hosts.filter(({ IsLocal }) => !IsLocal);
  const names = hosts.map(({ Hostname }) => Hostname).join(", ");
  await checkEach(others, [`Nothing was changed on ${names}.`], (host) =>
    programs.skein(host, [command, "host", ...remoteFlags, "--plan"]),
  );
  if (others.length > 0 && flags.yes !== true) await ask(context, "Continue with these plans?");
}

async function ask(context: CommandContext, question: string): Promise<void> {
  if ((await confirm(context, question)) !== true) refuse("Not confirmed.");
}

/** Reports the failures of all hosts together, followed by `advice`. */
async function checkEach(
  hosts: readonly SwarmHost[],
  advice: readonly string[],
  check: (host: SwarmHost) => Promise<void>,
): Promise<void> {
  await forEachItem(hosts, check).catch((cause: unknown) => {
    if (exitCodeOf(cause) === EXIT.interrupted) throw cause;
    refuse([messageOf(cause), ...advice].join("\n"));
  });
}

/** Fails unless each login leads to its node. `leftOverFile` is set if the first host is from that file. */
async function checkHosts(
  { stdout }: CommandContext,
  programs: HostPrograms,
  hosts: readonly SwarmHost[],
  leftOverFile: string | undefined,
): Promise<void> {
  const advice = [
    "This run has changed nothing. Each host needs a running skeind, and a login as root or with sudo: see --ssh.",
    ...(leftOverFile
      ? [`If ${hosts[0]?.Hostname} has left the swarm, delete ${leftOverFile}.`]
      : []),
  ];
  await checkEach(hosts, advice, async (host) => {
    if (host.IsLocal) return;
    stdout.write(`Checking SSH to ${host.Hostname}\n`);
    const ids = await programs.nodeIds(host);
    // An unfinished switch comes first, and its host may be between two memberships.
    const isBetween = ids.length === 0 && host === hosts[0] && leftOverFile === undefined;
    if (!ids.includes(host.NodeID) && !isBetween)
      refuse(`${host.Hostname}: the login leads to a host that is not node ${host.NodeID}`);
  });
}

async function readHost(context: CommandContext, file: string): Promise<SwarmHost | undefined> {
  if (!context.exists(file)) return undefined;
  const text = await context.readTextFile(file);
  try {
    const host = JSON.parse(text) as SwarmHost;
    const { NodeID, Hostname, Address, Role } = host;
    if ([NodeID, Hostname, Address, Role].every((each) => typeof each === "string")) return host;
  } catch {
    // Refused below.
  }
  refuse(`${file} is damaged: delete it`);
}
