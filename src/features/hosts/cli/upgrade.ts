import { defineCommand, refuse, type CommandContext } from "../../../cli/command.ts";
import { counted } from "../../../model/board/text.ts";
import { nameOf, runsSkein } from "../core/nodes.ts";
import {
  packageText,
  packageToUpgrade,
  runsVersion,
  type DebianPackage,
} from "../core/packages.ts";
import { checkEach } from "./host-loop.ts";
import { withShells, type HostShell } from "./host-shell.ts";
import { installPackage, sendPackage } from "./install.ts";
import { FROM_FLAG, findPackages, loadPackages } from "./package/packages.ts";
import { ROLLING_FLAGS, UNCHANGED, logIn, roll, selectNodes, type Unlock } from "./rolling.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { followUps } from "../core/follow-ups.ts";

const UNLOCK_POLL_MS = 1_000;
const NOTE = "No task restarts. On each host, lookups wait while its daemon restarts.";

export const upgrade = defineCommand({
  name: "upgrade",
  usage: "[OPTIONS] [NODE...]",
  summary: "Upgrade Skein on the nodes in turn, over SSH",
  details:
    "Installs this program's version on the followers, the leader and the workers. Tasks keep " +
    "running. Waits for each node, and stops at the first failure. To continue, run the command again.",
  examples: [
    ["skein upgrade --plan", "Compare the nodes with this version"],
    ["skein upgrade", "Upgrade all nodes"],
    ["skein upgrade --from dist host2", "Try a build on one node"],
  ],
  seeAlso: ["skein node reboot   reboot the hosts in turn"],
  arity: { least: 0, most: Infinity },
  flags: { from: FROM_FLAG, ...ROLLING_FLAGS },
  run: (context, flags, names) =>
    withShells(context, async (open) => {
      const packages = await findPackages(context, flags.from);
      const nodes = await selectNodes(context, names);
      for (const node of nodes.filter((each) => !runsSkein(each)))
        context.stdout.write(`Skipping ${nameOf(node)}, which does not run skeind\n`);
      const targets = await logIn(context, open, flags, nodes.filter(runsSkein));
      const planned = await checkEach(targets, [UNCHANGED], async (target) => {
        const found = packageToUpgrade(target.facts, packages);
        const next = found.ok ? found.value : refuse(`${target.shell.name}: ${found.error}`);
        return { ...target, next };
      });
      const installs = flags.plan === true ? [] : planned.flatMap(({ next }) => next ?? []);
      // An upgrade must not end the backups.
      const needsRestic = targets.some(({ facts }) => facts.hasRestic);
      const contentsOf = await loadPackages(context, installs, { needsRestic });
      const steps = planned.map(({ next, ...target }) => ({
        ...target,
        summary: next
          ? `replace ${target.facts.packageVersion} with ${packageText(next)}`
          : `already runs ${target.facts.commit}`,
        restart:
          next &&
          (async (unlock: Unlock) => {
            await sendPackage(context, target.shell, contentsOf(next));
            await upgradeHost(context, target.shell, next, unlock);
          }),
      }));
      if (await roll(context, flags, steps, NOTE))
        await report(
          context,
          steps.map(({ facts }) => facts.packageVersion),
        );
    }),
});

async function upgradeHost(
  context: CommandContext,
  shell: HostShell,
  next: DebianPackage,
  unlock: Unlock,
): Promise<void> {
  const installed = new AbortController();
  // apt's triggers run after the restart, and may outlast the time for which the node keeps its tasks.
  const unlockEarly = async (): Promise<void> => {
    while (!(await unlock()) && !installed.signal.aborted)
      await context.clock.sleep(UNLOCK_POLL_MS, installed.signal);
  };
  await Promise.all([installPackage(shell, next).finally(() => installed.abort()), unlockEarly()]);
  if (runsVersion(await shell.probe(), next.version)) return;
  refuse(
    `${shell.name}: skeind does not run ${next.version}. Run 'systemctl restart skeind' there, and read 'journalctl -u skeind'`,
  );
}

async function report(
  { client, stdout }: CommandContext,
  formerVersions: readonly string[],
): Promise<void> {
  stdout.write(`\n${counted(formerVersions.length, "node is", "nodes are")} up to date.\n`);
  // The upgrade has succeeded, even if the advice is not available.
  const swarm = await client.get<Swarm>("/swarm").catch(() => undefined);
  if (swarm) stdout.write(followUps(swarm.Spec.Labels, formerVersions));
}
