import { defineCommand, orRefuse, type CommandContext } from "../../cli/command.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { textFlag } from "../../cli/flags/flag.ts";
import { renderValue } from "../../cli/format/inspect.ts";
import { alignColumns } from "../../cli/format/table.ts";
import { escapeForTerminal, wrapForTerminal } from "../../cli/format/terminal-text.ts";
import type { Overview, Problem, Summary } from "../../model/board/messages.ts";
import { adviceLines, failingSites, separateNotices } from "../../model/board/problem-text.ts";
import { projectsOf, projectText } from "../../model/board/projects.ts";
import { NOT_CHECKED, siteStateText } from "../../model/board/site-state.ts";
import { nodeRoleOf, nodeStateOf } from "../../model/board/state.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { OVERVIEW_TIMEOUT_MS, problemText, readOverview } from "./top.ts";

const EXIT_CODES = { ok: EXIT.ok, problems: EXIT.changes, failing: EXIT.outage } as const;
/** A longer table omits its rows that are in order. */
const MAX_ROWS = 12;

export const NO_SITES =
  "This manager reports neither sites nor projects: upgrade it to skeind 0.5.0 or newer";

export const status = defineCommand({
  name: "status",
  usage: "[OPTIONS]",
  summary: "Show whether the sites work, and what Skein is doing",
  details:
    "Shows what visitors get, then the sites, projects and nodes, and last any steps for you. " +
    "Exits with 0 if nothing is wrong, with 2 if there are problems, and with 3 if a site is " +
    "failing or the cluster has no leader. 1 means that the command itself has failed. " +
    "A deployer sees only its own projects. The problems of a preview count only for its token.",
  examples: [
    ["skein status", "Check the cluster"],
    ["skein status --format json", "For a script"],
  ],
  seeAlso: [
    "skein explain   why one thing is in its state",
    "skein risks     what would happen if a node failed",
    "skein top       watch the problems live",
  ],
  arity: { least: 0, most: 0 },
  flags: { format: textFlag("format", "Print with a Go template, json or yaml", { short: "f" }) },
  run: (context, { format }) => printStatus(context, format),
});

export async function printStatus(
  { client, clock, interrupt, stdout, stderr }: CommandContext,
  format: string | undefined,
): Promise<void> {
  await client.cluster?.search();
  const overview = await withDeadline(clock, OVERVIEW_TIMEOUT_MS, interrupt, (signal) =>
    readOverview(client, signal),
  );
  const { summary, nodes, services = [] } = overview;
  if (!overview.services) stderr.write(`${NO_SITES}\n`);
  const state = stateOf(summary);
  if (format !== undefined && format !== "table") {
    const shown = nodes.map((node) => ({ ...node, state: nodeStateOf(summary, node) }));
    const value = { state, ...summary, nodes: shown, services };
    stdout.write(orRefuse(renderValue(value, format, stdout)));
  } else {
    const escaped = escapeForTerminal({ ...stdout, isTerminal: true }, overview);
    const { headline, outlook, detail, problems } = escaped.summary;
    const paragraphs = [
      wrapForTerminal(stdout, [`${headline}.`, outlook, detail].filter(Boolean).join("\n")),
      ...tables(escaped),
      ...problems.map((each) =>
        wrapForTerminal(
          stdout,
          each.canWait ? `! ${each.title}\n${each.detail}` : problemText(each),
        ),
      ),
      wrapForTerminal(stdout, separateNotices(escaped.summary).flatMap(noticeLines).join("\n")),
    ];
    stdout.write(`${paragraphs.filter(Boolean).join("\n\n")}\n`);
  }
  if (state !== "ok") throw new ExitError("", EXIT_CODES[state]);
}

function noticeLines(notice: Problem): readonly string[] {
  return [`Note: ${notice.title}. ${notice.detail}`, ...adviceLines(notice, "  ")];
}

function stateOf(summary: Summary): keyof typeof EXIT_CODES {
  const { managers, problems } = summary;
  const hasLeader = managers.some(({ isLeader }) => isLeader);
  if (!hasLeader || failingSites(summary).length > 0) return "failing";
  return problems.length > 0 ? "problems" : "ok";
}

function tables({ summary, nodes, services = [] }: Overview): readonly string[] {
  const sites = summary.sites?.map((site) => [site.name, siteStateText(site)]) ?? [];
  const projects = projectsOf(services).map(([name, own]) => [
    name || "(none)",
    projectText(summary, own),
  ]);
  const hosts = nodes.map((node) => [
    node.name,
    nodeStateOf(summary, node),
    nodeRoleOf(summary, node),
  ]);
  return [
    table(["SITE", "STATE"], sites, "working", NOT_CHECKED),
    table(["PROJECT", "STATE"], projects, "running"),
    table(["NODE", "STATE", "ROLE"], hosts, "ready"),
  ];
}

function table(heading: string[], rows: readonly string[][], ...usualStates: string[]): string {
  if (rows.length === 0) return "";
  const omitted = rows.length > MAX_ROWS ? usualStates : [];
  const shown = rows.filter(([, state = ""]) => !omitted.includes(state));
  const last = omitted.flatMap((usual) => {
    const { length } = rows.filter(([, state]) => state === usual);
    return length > 0 ? [[length < rows.length ? `${length} others` : `all ${length}`, usual]] : [];
  });
  return alignColumns(
    [heading, ...shown, ...last].map((row) => `${row.join("\t")}\n`).join(""),
  ).trimEnd();
}
