// The deployed job never takes a name from another server. Only these single runs do, after a plan.

import { randomBytes } from "node:crypto";
import { ENTRY_PATH, type EntryStatusJson } from "../../api/json/entry-json.ts";
import { listNames } from "../../base/text.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { ServiceSpec } from "../../cli/engine-api/service.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { NULL_OUTPUT } from "../../cli/progress/wait.ts";
import { requireConsent, askOnTerminal } from "../../cli/prompts/confirm.ts";
import { oneOffSpec } from "../../features/compose/cli/commands/one-off-spec.ts";
import { runJob } from "../../features/compose/cli/commands/run.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { isUp } from "../../model/node/condition.ts";
import { PRIVATE_LIST, isPrivate, planRecords } from "./record-plan.ts";
import { DECRYPTS, offerTrust, proxiedSetting, readUnservedVariables } from "./cloudflare-proxy.ts";

export const CONSENT_FLAGS = {
  allowPrivate: switchFlag("allow-private", "Let private addresses replace public ones"),
  yes: switchFlag("yes", "Do not ask before records are replaced", { short: "y" }),
} as const;

/** The leader would refuse too, but only after a build, and in terms of the recipe's files. */
export async function refuseDeployer({ client }: CommandContext): Promise<void> {
  if (await client.isDeployer()) refuse("This command needs the role admin");
}

/** Refuses a cluster that must not take the visitors. */
export async function readActiveEntry({ client }: CommandContext): Promise<EntryStatusJson> {
  const status = await client.get<EntryStatusJson>(ENTRY_PATH);
  if (status.Pause) refuse(`Entry jobs are paused: ${status.Pause}`);
  if (status.Addresses.length === 0)
    refuse("No node is on the entry list: 'skein entry' names the reasons");
  return status;
}

/** Shows the changes, asks before a deletion, and writes the records. Returns the names that now lead here. */
export async function replaceRecords(
  context: CommandContext,
  job: ServiceSpec,
  names: readonly string[],
  flags: FlagValues<typeof CONSENT_FLAGS> & { readonly trustCloudflare?: boolean },
): Promise<readonly string[]> {
  const { allowPrivate = false, yes = false } = flags;
  const { stdout, stderr } = context;
  stdout.write("Reading the present records\n");
  const printed = await runOnce(context, job, names, "PLAN=true");
  const { Addresses: addresses } = await readActiveEntry(context);
  const plan = planRecords(printed, names, addresses, proxiedSetting(job));
  for (const line of escapeForTerminal(stdout, plan.lines)) stdout.write(`  ${line}\n`);
  if (plan.hidden.length > 0 && !allowPrivate)
    refuse(
      `Visitors from the Internet would no longer reach ${listNames(plan.hidden)}. If you want that, add --allow-private.\n${PRIVATE_LIST}`,
    );
  if (names.length > 0 && isPrivate(addresses) && !allowPrivate) stderr.write(`${PRIVATE_LIST}\n`);
  if (plan.isProxied) stdout.write(`${DECRYPTS}\n`);
  if (plan.deletes && !yes) await requireConsent(context, "Replace these records?");
  else if (plan.isProxied && !yes) await askOnTerminal(context, [], "Continue?");
  // Before the records, so that no visitor arrives under Cloudflare's address.
  if (plan.isProxied || flags.trustCloudflare) await offerTrust(context, flags);
  const written = await runOnce(context, job, plan.names, `ALLOW_PRIVATE=${allowPrivate}`);
  for (const line of escapeForTerminal(stdout, written.split("\n").filter(Boolean)))
    stdout.write(`Read back: ${line}\n`);
  return plan.served;
}

/** Runs the recipe's script in the cluster, and returns its output. Its errors go to stderr. */
async function runOnce(
  context: CommandContext,
  job: ServiceSpec,
  names: readonly string[],
  setting: string,
): Promise<string> {
  const { client } = context;
  const { Addresses: addresses } = await readActiveEntry(context);
  const hasManager = (await client.get<Node[]>("/nodes")).some(
    (node) => node.ManagerStatus && node.Spec.Availability === "active" && isUp(node),
  );
  // Like the job itself, it keeps the credentials from workers if it can.
  const Placement = {
    ...job.TaskTemplate.Placement,
    ...(hasManager && { Constraints: ["node.role==manager"] }),
  };
  const streams = { hasInput: false, hasTty: false };
  const spec = oneOffSpec(
    { ...job, TaskTemplate: { ...job.TaskTemplate, Placement } },
    {
      ...streams,
      stack: job.Labels?.[STACK_LABEL] ?? "",
      key: "run",
      name: `run-${randomBytes(4).toString("hex")}`,
      command: [],
      env: [
        `SKEIN_ENTRY=${addresses.join(" ")}`,
        `NAMES=${names.join(" ")}`,
        "SKEIN_NAMES=",
        ...(await readUnservedVariables(context, names)),
        setting,
      ],
    },
  );
  const chunks: Uint8Array[] = [];
  const stdout = {
    ...NULL_OUTPUT,
    writeBytes: async (bytes: Uint8Array) => void chunks.push(bytes),
  };
  const { ID: id } = await client.post<{ ID: string }>("/services/create", spec);
  await runJob({ ...context, stdout }, id, streams).catch((error: unknown) => {
    // The names before a failure are already written.
    context.stdout.write(escapeForTerminal(context.stdout, Buffer.concat(chunks).toString()));
    throw error;
  });
  return Buffer.concat(chunks).toString();
}
