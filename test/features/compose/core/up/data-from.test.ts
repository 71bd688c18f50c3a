import test from "ava";
import {
  clusterName,
  hostPathsOf,
} from "../../../../../src/features/compose/cli/data/host-paths.ts";
import {
  isolated,
  type Entries,
} from "../../../../../src/features/compose/core/data-from/isolate.ts";
import { withOwnStorage } from "../../../../../src/features/compose/core/data-from/own-storage.ts";
import { Report, findingText } from "../../../../../src/features/compose/core/report.ts";
import { makeHistoryStatus, makeVolumeSummary } from "../../../../../src/model/generated/types.ts";
import { translate } from "../project/support.ts";
import { withConfirm } from "../../../../../src/features/compose/core/cover/confirm.ts";

const DATA = `${clusterName("real", "data")}.dir`;

/** Makes the project "shop" a copy of "real", whose `./data` has history. */
async function copyOf(web: object, rest: object = {}, taken?: Entries) {
  const { project } = await translate(
    JSON.stringify({ services: { web: { image: "web", ...web } }, ...rest }),
  );
  const paths = await hostPathsOf({ env: {} }, { ...project, name: "real" }, false);
  const volumes = new Map([
    [DATA, makeVolumeSummary({ name: DATA, history: makeHistoryStatus() })],
  ]);
  const report = new Report();
  const ownName = (name: string): string => clusterName("shop", name);
  const facts = { project: "shop", paths, volumes, isFilling: true, ownName };
  const { model: stored, sources } = withOwnStorage(project.model, facts, report);
  const model = isolated(stored, { project: "shop", isConnected: !!taken, taken }, report);
  return {
    model,
    sources,
    web: model.services.get("web")!,
    errors: report.errors.map(findingText).join("\n"),
  };
}

test("data-from: a copy has only internal networks of its own, and no entry or schedule", async (t) => {
  const { model, web, errors } = await copyOf(
    {
      ports: ["80:80"],
      networks: ["front", "back"],
      labels: { "traefik.enable": "true" },
      deploy: { labels: { "skein.route": "shop.example.org" } },
    },
    {
      networks: { front: { external: true }, back: { name: "back" } },
      jobs: { mail: { image: "web", triggers: { schedule: [{ cron: "0 3 * * *" }] } } },
    },
  );
  t.is(errors, "");
  for (const [key, each] of model.networks)
    t.like(each, { name: `shop_${key}`, internal: true, external: undefined });
  t.deepEqual(
    [web.ports, web.labels?.size, web.deploy?.labels?.size, web["x-skein"]],
    [[], 0, 0, { "skein.backup": "off" }],
  );
  t.like(model.services.get("mail")?.["x-skein"], { "skein.schedule": "off" });
});

test("data-from: a connected copy keeps only the entries that the original lacks", async (t) => {
  const service = { ports: ["80:80", "81:80"], "x-skein": { route: "a.example.org" } };
  for (const [host, isKept] of [
    ["a", false],
    ["*", false],
    ["b", true],
  ] as const) {
    const { web } = await copyOf(service, {}, { hosts: [`${host}.example.org`], ports: [80] });
    t.deepEqual(
      web.ports?.map(({ published }) => published),
      [81],
    );
    t.is("skein.route" in web["x-skein"]!, isKept);
  }
});

test("data-from: no path of the host stays writable", async (t) => {
  const volumes = ["./data:/a", "./data/files:/b:ro", "/srv/shop:/c", "/etc/localtime:/d"];
  const { web, sources } = await copyOf({ volumes });
  const [[source, original] = []] = sources;
  t.is(original, DATA);
  t.like(web.volumes, [
    { source },
    { source, subpath: "files" },
    { type: "volume" },
    { type: "bind", read_only: true },
  ]);
});

test("data-from: shared storage and access to the host are refused", async (t) => {
  for (const db of [{ name: "db" }, { external: true }, { driver_opts: { type: "nfs" } }]) {
    for (const web of [
      { volumes: ["db:/db"] },
      { pre_start: [{ command: "x", volumes: ["db:/db"] }] },
    ])
      t.regex((await copyOf(web, { volumes: { db } })).errors, /db would be shared/);
  }
  const sockets = { volumes: ["/run/postgresql:/run/postgresql:ro"] };
  for (const web of [
    sockets,
    { network_mode: "host" },
    { privileged: true },
    { pid: "host" },
    { cap_add: ["ALL"] },
  ])
    t.regex((await copyOf(web)).errors, /access to its host/);
});

test("data-from: a copy has no standby, so it confirms no replies", async (t) => {
  const { model, web } = await copyOf(
    { "x-skein": { route: "copy.example.org", confirm: true } },
    { "x-skein": { standby: "auto", confirm: true } },
    { hosts: [], ports: [] },
  );
  t.deepEqual(Object.keys(web["x-skein"] ?? {}), ["skein.route", "skein.backup"]);
  t.true(withConfirm(model).ok);
});
