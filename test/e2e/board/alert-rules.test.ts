import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rigTests } from "../rig/guard.ts";
import { prometheusProgram } from "../rig/prometheus.ts";
import { attempt } from "../rig/shell.ts";

interface Dashboard {
  readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
}

const rigTest = await rigTests();

rigTest("monitoring: promtool accepts the alert rules and the dashboard's queries", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "skein-rules-"));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const { panels } = JSON.parse(
    readFileSync("deploy/monitoring/dashboard.json", "utf8"),
  ) as Dashboard;
  const rules = panels
    .flatMap(({ targets }) => targets)
    .map(({ expr }, at) => ({ record: `query${at}`, expr }));
  const queries = join(folder, "queries.json");
  writeFileSync(queries, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  const promtool = await prometheusProgram("promtool");

  const { code, stdout, stderr } = await attempt([
    promtool,
    "check",
    "rules",
    "deploy/monitoring/alerts.yaml",
    queries,
  ]);

  t.is(code, 0, stdout + stderr);
});
