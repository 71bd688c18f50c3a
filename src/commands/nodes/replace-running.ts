import { findNode, updateNode } from "../../cli/client/nodes.ts";
import { refuse } from "../../cli/command.ts";
import { requireConsent } from "../../cli/prompts/confirm.ts";
import type { Replacement } from "../../features/backups/cli/node-replace.ts";
import {
  addHosts,
  loadPackagesOf,
  planHosts,
  probeHosts,
} from "../../features/hosts/cli/add-hosts.ts";
import { findPackages } from "../../features/hosts/cli/package/packages.ts";
import { addPlanLines } from "../../features/hosts/core/add-plan.ts";
import { nameOf } from "../../features/hosts/core/nodes.ts";
import { joinOptionsOf, successorSpec } from "../../features/hosts/core/succession.ts";
import { printLines } from "./drain-effects.ts";
import {
  checkMoves,
  describeRetirement,
  lastingContext,
  prepareRetirement,
  readData,
} from "./plan-retirement.ts";
import { forgetRetired, retire } from "./retire.ts";

/** Runs `node replace --move-volumes`. The new manager joins first, so the cluster never has fewer. */
export const replaceRunning: Replacement = async (context, open, flags, name, login) => {
  const node = await findNode(context.client, name);
  const prepared = await prepareRetirement(context, open, { node, flags, hasSuccessor: true });
  const hosts = await probeHosts(context, open, [login]);
  const successor = hosts[0]?.facts.hostname ?? login;
  if (successor === nameOf(node) || hosts[0]?.facts.swarm?.NodeID === node.ID)
    refuse(
      `${login} is also called ${nameOf(node)}: name another host, or rename it with 'hostnamectl set-hostname NAME'`,
    );
  const packages = await findPackages(context, flags.from);
  const hasData = (await readData(context, node)).moved.length > 0;
  const options = { ...flags, ...joinOptionsOf(node), ...(hasData && { availability: "active" }) };
  const plan = {
    ...(await planHosts(context, open, { ...options, hosts, packages, hasCluster: true })),
    promotions: node.Spec.Role === "manager" ? [successor] : [],
  };
  const isIdle = options.availability !== "active" && plan.additions[0]?.step === "join";
  printLines(context, [
    "",
    ...addPlanLines(plan),
    `Give ${successor} the labels of ${nameOf(node)}${isIdle ? `, and its availability, ${options.availability}` : ""}`,
    ...(await describeRetirement(context, prepared, successor)),
  ]);
  if (flags.plan === true) return;
  if (flags.yes !== true) await requireConsent(context, `Replace ${nameOf(node)}?`);

  const contentsOf = await loadPackagesOf(context, plan, { needsRestic: false });
  const [successorId = ""] = await addHosts(context, open, { ...options, plan, contentsOf });
  await updateNode(context.client, successorId, ({ Spec }) => successorSpec(Spec, node));
  const retirement = { ...prepared, successorId };
  await checkMoves(context, retirement);
  const lasting = await lastingContext(context, open, retirement);
  await retire(lasting, retirement);
  await forgetRetired(context, lasting, retirement);
};
