import { mkdir, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { switchFlag, textFlag, valueFlag } from "../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../cli/flags/parse-flags.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import { checkEach, forEachHost } from "../../hosts/cli/host-loop.ts";
import type { HostShell, OpenShell } from "../../hosts/cli/host-shell.ts";
import {
  DEFAULT_LOGIN,
  hookVariables,
  loginFor,
  parseLogin,
  type SwarmHost,
} from "../../hosts/cli/logins.ts";
import { nodeIdsOf } from "../../hosts/core/host-facts.ts";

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

interface Target {
  readonly host: SwarmHost;
  readonly shell: HostShell;
}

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
export async function switchAllHosts(
  context: CommandContext,
  open: OpenShell,
  run: AllHosts,
): Promise<void> {
  const { ssh = DEFAULT_LOGIN, yes, before, after } = run.flags;
  const file = join(context.env["HOME"] ?? homedir(), ".local/state/skein/switching-host.json");
  const last = await readHost(context, file);
  const isLeftOver = last !== undefined && !run.hosts.some(({ NodeID }) => NodeID === last.NodeID);
  const hosts = (isLeftOver ? [last, ...run.hosts] : run.hosts).map((host) => ({
    host,
    shell: open(host.Hostname, loginFor(ssh, host)),
  }));
  await checkHosts(context, hosts, isLeftOver ? file : undefined);
  const remote = [run.command, "host", ...run.remoteFlags];
  // An unfinished switch ends first: its tasks are down, and the other hosts' plans refuse until then.
  const fresh = hosts.filter(({ host }) => host !== last && host.IsUnfinished !== true);
  await forEachHost(context, hosts, async ({ host, shell }) => {
    if (host === fresh[0]?.host) await readPlans(context, run, fresh);
    if (host !== last) {
      if (!host.IsLocal) await shell.skein([...remote, "--plan"]);
      if (!host.IsLocal && yes !== true) await ask(context, `Switch ${host.Hostname}?`);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, JSON.stringify(host), { flush: true });
      await shell.hook("--before", before, hookVariables(host));
    }
    await (host.IsLocal ? run.switchLocal() : shell.skein([...remote, "--yes"]));
    await shell.hook("--after", after, hookVariables(host));
    await rm(file, { force: true });
  });
}

/** A host's own plan may have more warnings and refusals than the plan that the operator has approved. */
async function readPlans(
  context: CommandContext,
  { command, remoteFlags, flags }: AllHosts,
  hosts: readonly Target[],
): Promise<void> {
  const others = hosts.filter(({ host }) => !host.IsLocal);
  const names = hosts.map(({ host }) => host.Hostname).join(", ");
  await checkEach(others, [`Nothing was changed on ${names}.`], ({ shell }) =>
    shell.skein([command, "host", ...remoteFlags, "--plan"]),
  );
  if (others.length > 0 && flags.yes !== true) await ask(context, "Continue with these plans?");
}

async function ask(context: CommandContext, question: string): Promise<void> {
  if ((await confirm(context, question)) !== true) refuse("Not confirmed.");
}

/** Fails unless each login leads to its node. `leftOverFile` is set if the first host is from that file. */
async function checkHosts(
  { stdout }: CommandContext,
  hosts: readonly Target[],
  leftOverFile: string | undefined,
): Promise<void> {
  const advice = [
    "This run has changed nothing. Each host needs a running skeind, and a login as root or with sudo: see --ssh.",
    ...(leftOverFile
      ? [`If ${hosts[0]?.host.Hostname} has left the swarm, delete ${leftOverFile}.`]
      : []),
  ];
  await checkEach(hosts, advice, async ({ host, shell }) => {
    if (host.IsLocal) return;
    stdout.write(`Checking SSH to ${host.Hostname}\n`);
    const facts = await shell.probe();
    if (!facts.swarm || facts.engineState === "")
      refuse(`${host.Hostname}: ${facts.swarm ? "Docker" : "skeind"} does not answer`);
    const ids = nodeIdsOf(facts);
    // An unfinished switch comes first, and its host may be between two memberships.
    const isBetween = ids.length === 0 && host === hosts[0]?.host && leftOverFile === undefined;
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
