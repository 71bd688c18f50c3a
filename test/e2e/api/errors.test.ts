import { readFileSync, writeFileSync } from "node:fs";
import { format } from "prettier";
import type { ErrorCase, ErrorCaseGroup } from "../../api/support/error-case.ts";
import { ERRORS_ON_MANAGER, ERRORS_OUTSIDE_SWARM } from "../../api/support/error-cases.ts";
import { ScriptClient } from "../../api/support/compare.ts";
import { errorTable, type Row, type Section } from "../../api/support/error-table.ts";
import { rigTests } from "../rig/guard.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const TABLE = "docs/internals/api-errors.md";

rigTest("api: errors for bad requests match those of a Docker Engine in swarm mode", async (t) => {
  await using rig = await Rig.up({ hosts: [{ engine: "newer" }, { engine: "newer" }] });
  const [host, other] = [rig.host(1), rig.host(2)];
  const daemon = new Daemon(host);
  await daemon.start();
  const [ours, theirs] = [new ScriptClient(daemon.socket), new ScriptClient(other.socketPath)];
  const differences: string[] = [];
  const answerOf = async (client: ScriptClient, request: ErrorCase): Promise<string> => {
    const { status, body } = client.normalize(await client.request(request));
    return `${status} ${messageIn(body).replace(/\b[0-9a-z]{25}\b/g, "<id>")}`;
  };
  const compare = async ({ title, cases: asks }: ErrorCaseGroup): Promise<Section> => {
    const rows: Row[] = [];
    for (const request of asks) {
      const [actual, expected] = [await answerOf(ours, request), await answerOf(theirs, request)];
      const { what, better } = request;
      if (what === undefined) {
        if (!(actual.startsWith("2") && expected.startsWith("2")))
          differences.push(`${title}: ${request.method} ${request.path}: ${actual}; ${expected}`);
        continue;
      }
      rows.push({
        what,
        request: `${request.method} ${request.path}`,
        ours: actual,
        theirs: expected,
        better,
      });
      if (actual !== expected && better === undefined) {
        differences.push(`${title}: ${what}\n  ours   ${actual}\n  theirs ${expected}`);
      }
    }
    return { title, rows };
  };

  const sections = [await compare(ERRORS_OUTSIDE_SWARM)];
  for (const [client, address] of [
    [ours, host.address],
    [theirs, other.address],
  ] as const) {
    const body = { ListenAddr: "0.0.0.0:2377", AdvertiseAddr: `${address}:2377` };
    const init = await client.request({ method: "POST", path: "/swarm/init", body });
    client.define("address", address);
    client.define("node", String(JSON.parse(init.body)));
    await until("the node is ready", async () =>
      (await client.request({ method: "GET", path: "/nodes" })).body.includes('"ready"'),
    );
  }
  for (const asks of ERRORS_ON_MANAGER) sections.push(await compare(asks));

  t.deepEqual(differences, []);
  const table = await format(errorTable(sections), { parser: "markdown", printWidth: 110 });
  if (process.env["SKEIN_WRITE_TABLES"] === "1") writeFileSync(TABLE, table);
  t.is(readFileSync(TABLE, "utf8"), table, "regenerate it with SKEIN_WRITE_TABLES=1");
});

function messageIn(body: string): string {
  try {
    // All API errors have this shape.
    return (JSON.parse(body) as { readonly message?: string }).message ?? "";
  } catch {
    return body.trim();
  }
}
