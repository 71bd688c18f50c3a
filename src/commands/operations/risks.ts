import { text } from "node:stream/consumers";
import { errorCodeOf } from "../../base/errors.ts";
import { textBefore } from "../../base/text.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { updateSwarm } from "../../cli/client/update-swarm.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { listFlag, textFlag } from "../../cli/flags/flag.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { escapeForTerminal, wrapForTerminal } from "../../cli/format/terminal-text.ts";
import {
  NAMED_KINDS,
  failureLines,
  openRisks,
  type Risk,
  type RiskReport,
} from "../../model/board/risks.ts";
import { capitalized, spelled } from "../../model/board/text.ts";
import { NAME } from "../../model/labels/schema/container-types.ts";
import { LABELS } from "../../model/labels/table.ts";

const parseKey = (input: string): ReturnType<typeof NAME.parse> => NAME.parse(input);

export const risks = defineCommand({
  name: "risks",
  usage: "[OPTIONS] [NODE...]",
  summary: "Show what would happen if a node failed, and what to change",
  details:
    "For each node, shows which services would be away and which data would be lost. Then lists " +
    "the risks, each with its key and the change that removes it. Exits with 2 if any risk is " +
    "open. With a node, shows only its failure.",
  examples: [
    ["skein risks", "Check the cluster before it goes into production"],
    ["skein risks host2", "What would happen if host2 failed now"],
    ["skein risks --accept standby:shop_cache", "Stop counting one risk"],
    ["skein risks --accept replicas", "Stop counting all risks of a kind"],
    ["skein risks --format json", "For a pipeline"],
  ],
  seeAlso: ["skein status   show the problems that exist now"],
  arity: { least: 0, most: Infinity },
  flags: {
    accept: listFlag("accept", "Accept a risk, or a kind of risks", parseKey),
    reopen: listFlag("reopen", "Count an accepted risk again", parseKey),
    format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }),
  },
  run: async (context, { accept = [], reopen = [], format }, names) => {
    const { client, stdout } = context;
    const report =
      (await readRisks(client)) ??
      refuse(
        `The daemon at ${client.host} reports no risks: connect to a manager with skeind 0.4.0 or newer`,
      );
    if (accept.length + reopen.length > 0) {
      if (names.length > 0) refuse("--accept and --reopen take one key each: repeat the flag");
      return changeAccepted(context, report, accept, reopen);
    }
    const shown = names.length > 0 ? { risks: [], nodes: nodesNamed(report, names) } : report;
    if (format !== undefined && format !== "table")
      stdout.write(orRefuse(renderValue(shown, format, stdout)));
    else {
      const escaped = escapeForTerminal({ ...stdout, isTerminal: true }, shown);
      const paragraphs = [
        ...nodeParagraphs(escaped),
        ...(names.length > 0 ? [] : riskParagraphs(escaped)),
      ];
      stdout.write(`${wrapForTerminal(stdout, paragraphs.join("\n\n"))}\n`);
    }
    if (openRisks(shown).length > 0) throw new ExitError("", EXIT.changes);
  },
});

/** Returns undefined if the daemon is too old. */
export async function readRisks(
  client: EngineClient,
  signal?: AbortSignal,
): Promise<RiskReport | undefined> {
  try {
    return JSON.parse(await text(client.stream("/board/api/risks", {}, signal))) as RiskReport;
  } catch (error) {
    if (errorCodeOf(error) !== "notFound") throw error;
    return undefined;
  }
}

function nodesNamed({ nodes }: RiskReport, names: readonly string[]): RiskReport["nodes"] {
  return names.flatMap((input) => {
    const found = nodes.filter(({ id, name }) => name === input || id === input);
    return found.length > 0
      ? found
      : refuse(`node ${input} is down or unknown: "skein node ls" lists the names`);
  });
}

function nodeParagraphs({ nodes }: RiskReport): readonly string[] {
  return nodes.map((node) =>
    [`If ${node.name} fails:`, ...failureLines(node).map((line) => `- ${line}`)].join("\n"),
  );
}

function riskParagraphs(report: RiskReport): readonly string[] {
  const open = openRisks(report);
  const accepted = report.risks.filter(({ isAccepted }) => isAccepted).map(({ key }) => key);
  return [
    `${capitalized(spelled(open.length, "risk is", "risks are"))} open.`,
    ...open.map(riskText),
    ...(report.advice ?? []).map((each) => `Advice, which is not counted:\n${riskText(each)}`),
    ...(accepted.length > 0 ? [`Accepted: ${accepted.join(", ")}`] : []),
  ];
}

function riskText({ key, title, detail, advice, command }: Risk): string {
  return [`? ${title} (${key})`, detail, advice, ...(command ? [`  ${command}`] : [])].join("\n");
}

async function changeAccepted(
  context: CommandContext,
  report: RiskReport,
  accept: readonly string[],
  reopen: readonly string[],
): Promise<void> {
  const { Spec: spec, Version: version } = await context.client.get<Swarm>("/swarm");
  const { [LABELS.acceptedRisks.key]: _former, ...others } = spec.Labels ?? {};
  const former = LABELS.acceptedRisks.read(spec.Labels) ?? [];
  const known = [
    ...former,
    ...NAMED_KINDS,
    ...[...report.risks, ...(report.advice ?? [])].flatMap(({ key }) => [
      key,
      textBefore(key, ":"),
    ]),
  ];
  for (const key of accept)
    if (!known.includes(key))
      refuse(`--accept: there is no risk ${key}: "skein risks" shows each key after the title`);
  for (const key of reopen)
    if (!former.includes(key))
      refuse(`--reopen: ${key} is not in the accepted list (${former.join(", ") || "empty"})`);
  const keys = [...new Set([...former, ...accept])].filter((key) => !reopen.includes(key));
  const own = keys.length > 0 ? { [LABELS.acceptedRisks.key]: keys.join(",") } : {};
  await updateSwarm(context, version, { ...spec, Labels: { ...others, ...own } });
  context.stdout.write(`Accepted: ${keys.join(", ") || "nothing"}\n`);
}
