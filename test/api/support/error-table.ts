/** One invalid request, with the status and message from each server. */
export interface Row {
  readonly what: string;
  readonly request: string;
  readonly ours: string;
  readonly theirs: string;
  /** Justifies a response that differs from Docker's. */
  readonly better: string | undefined;
}

export interface Section {
  readonly title: string;
  readonly rows: readonly Row[];
}

const HEAD = `# Errors of the HTTP API

These tables compare how Skein and Docker Engine 26.1 in swarm mode respond to invalid requests.
Identical responses are shown once. \`<…>\` marks values that vary between swarms.
Details of JSON errors depend on the parser and are omitted. Some errors also carry a reason code
in the Skein-Reason header; [errors.ts](../../src/base/errors.ts) lists the codes.
`;

/** Renders docs/internals/api-errors.md. */
export function errorTable(sections: readonly Section[]): string {
  const all = sections.flatMap(({ rows }) => rows);
  const others = all.filter(({ ours, theirs }) => ours !== theirs);
  const count =
    `\nOf ${all.length} requests ${all.length - others.length} get the same response as from Docker and ` +
    `${others.length} differ for the stated reason.\n`;
  return HEAD + count + sections.map(section).join("") + "\n" + FOOT;
}

const FOOT = `\`test/e2e/api/errors.test.ts\` sends these requests to both and compares them with this table;
\`SKEIN_WRITE_TABLES=1\` regenerates it.
`;

function section({ title, rows }: Section): string {
  const lines = rows.map(row).join("\n");
  return `\n## ${title}\n\n| problem | request | response |\n| --- | --- | --- |\n${lines}\n`;
}

function row({ what, request, ours, theirs, better }: Row): string {
  const answer =
    ours === theirs
      ? quoted(ours)
      : `${quoted(ours)}<br>Docker: ${quoted(theirs)}<br>${better ?? ""}`;
  return `| ${what} | \`${shortened(request)}\` | ${answer} |`;
}

function quoted(answer: string): string {
  const [status = "", ...words] = answer.split(" ");
  const text = words.join(" ").replaceAll("|", "\\|").replaceAll("\n", " ").trim();
  return `${status} ${text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``}`;
}

/** Decodes the URL and escapes it for a Markdown table. */
function shortened(request: string): string {
  return decodeURIComponent(request).replaceAll("|", "\\|");
}
