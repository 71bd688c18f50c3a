import { messageOf } from "../../../base/errors.ts";
import { textBefore } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { escapeControls } from "../../../cli/format/terminal-text.ts";
import { isDown } from "../../../model/node/condition.ts";
import type { AddOptions, AddPlan } from "../core/add-plan.ts";
import { openingScript } from "../core/firewall.ts";
import { addressOf, nameOf } from "../core/nodes.ts";
import { planOpenings, type FirewallHost } from "../core/openings.ts";
import { SHORT_CONNECT, type OpenShell } from "./host-shell.ts";
import { logIn } from "./rolling.ts";

export const OPEN_PORTS_FLAG = switchFlag(
  "open-ports",
  "Open the cluster's ports in ufw or firewalld, on all nodes (default: if you confirm the plan on a terminal)",
);

/** A script changes no firewall and logs in to no further host, unless it has the flag. */
export async function withOpenings(
  context: CommandContext,
  open: OpenShell,
  plan: AddPlan,
  nodes: readonly Node[],
  options: AddOptions,
): Promise<AddPlan> {
  if (!(options.openPorts ?? (context.ask !== undefined && options.yes !== true))) return plan;
  const others: FirewallHost[] = [];
  const openBriefly: OpenShell = (name, login) => open(name, login, SHORT_CONNECT);
  for (const node of nodes.filter((each) => !isDown(each))) {
    if (plan.additions.some(({ facts }) => facts.swarm?.NodeID === node.ID)) continue;
    try {
      for (const { shell, facts } of await logIn(context, openBriefly, {}, [node]))
        others.push({ name: shell.name, login: shell.login, address: addressOf(node), facts });
    } catch (error) {
      if (context.interrupt.aborted) throw error;
      const text = `cannot check the firewall of ${nameOf(node)} (${textBefore(messageOf(error), "\n")})`;
      context.stderr.write(`WARNING: ${escapeControls(text)}\n`);
    }
  }
  return { ...plan, openings: planOpenings(plan, plan.additions, others, nodes) };
}

/** Only adds rules, so it is safe to repeat. */
export async function openPorts(open: OpenShell, { openings }: AddPlan): Promise<void> {
  for (const { name, login, firewall, rules } of openings) {
    const shell = open(name, login);
    shell.say(`Opening the cluster's ports in ${firewall}`);
    for (const [from, own] of Map.groupBy(rules, (rule) => rule.from))
      await shell.run(firewall, openingScript(firewall, from, own));
  }
}
