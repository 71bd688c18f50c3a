import { listOf } from "../../../api/json/codec/values.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { EXIT, ExitError, forEachItem } from "../../../cli/exit.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { alignColumns } from "../../../cli/format/table.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { compareNames, counted } from "../../../model/board/text.ts";
import type { Leftover } from "../../../model/generated/types.ts";
import { leftover } from "../json/volume-json.ts";
import { getVolumes } from "./volume-client.ts";

const PATH = "/skein/leftovers";

interface LeftoverOptions {
  readonly node: string | undefined;
  readonly plan: boolean;
  readonly yes: boolean;
}

/** Runs `volume rm --leftovers`. Without `names`, it covers all volumes. */
export async function removeLeftovers(
  context: CommandContext,
  names: readonly string[],
  { node, plan, yes }: LeftoverOptions,
): Promise<void> {
  const { client, stdout } = context;
  const all = await select(context, names, node);
  const doomed = all.filter(({ obstacle }) => obstacle === "");
  stdout.write(listText(escapeForTerminal({ ...stdout, isTerminal: true }, all)));
  if (doomed.length === 0) return;
  if (plan) throw new ExitError("", EXIT.changes);
  const question = `Delete ${counted(doomed.length, "leftover")}? Writes that exist only there are then lost.`;
  if (!yes) await requireConsent(context, question);
  // A name may stand for other data by the time of the answer.
  const present = new Set((yes ? all : await getLeftovers(context)).map(keyOf));
  await forEachItem(doomed, async (each) => {
    const { kind, name, nodeId, hostname } = each;
    if (!present.has(keyOf(each))) refuse(`${name} on ${hostname} has changed: repeat the command`);
    await client.delete(PATH, { kind, name, node: nodeId });
    stdout.write(`${escapeForTerminal(stdout, `Deleted ${name} on ${hostname}`)}\n`);
  });
}

async function select(
  context: CommandContext,
  names: readonly string[],
  node: string | undefined,
): Promise<readonly Leftover[]> {
  const { client } = context;
  const found = node && (await client.get<Node>(`/nodes/${encodeURIComponent(node)}`));
  const all = await getLeftovers(context);
  const known = names.length === 0 ? [] : (await getVolumes(client)).map(({ name }) => name);
  for (const name of names)
    if (!known.includes(name) && !all.some(({ volumes }) => volumes.includes(name)))
      refuse(`volume ${name} not found: see "skein volume ls"`);
  return all
    .filter(({ nodeId }) => !found || nodeId === found.ID)
    .filter(
      ({ name, volumes }) =>
        names.length === 0 || [name, ...volumes].some((each) => names.includes(each)),
    )
    .sort((a, b) => compareNames(a.hostname, b.hostname) || compareNames(a.name, b.name));
}

async function getLeftovers({ client }: CommandContext): Promise<readonly Leftover[]> {
  return listOf(leftover).read(await client.get(PATH), "");
}

function keyOf({ kind, name, nodeId, contents }: Leftover): string {
  return [kind, name, nodeId, contents].join("\n");
}

function listText(all: readonly Leftover[]): string {
  if (all.length === 0) return "There are no leftovers.\n";
  const rows = all.map(({ kind, name, hostname, volumes, bytes, contents }) => [
    hostname,
    kind,
    kind === "surviving" ? `${name} (${volumes.join(", ")})` : name,
    bytes === 0 ? "N/A" : formatBytes(bytes),
    contents,
  ]);
  const lines = [["NODE", "KIND", "NAME", "SIZE", "CONTENTS"], ...rows];
  const kept = all.flatMap(({ name, hostname, obstacle }) =>
    obstacle === "" ? [] : `${name} on ${hostname} stays: ${obstacle}\n`,
  );
  return alignColumns(lines.map((row) => `${row.join("\t")}\n`).join("")) + kept.join("");
}
