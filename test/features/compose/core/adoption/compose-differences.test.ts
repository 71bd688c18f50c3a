import test from "ava";
import { changedVariables } from "../../../../../src/features/compose/core/adoption/changed-variables.ts";
import { composeFlagsOf } from "../../../../../src/features/compose/core/adoption/compose-flags.ts";
import { judgeComposeOverlap } from "../../../../../src/features/compose/core/adoption/compose-rivals.ts";
import { withOldNames } from "../../../../../src/features/compose/core/adoption/old-names.ts";
import type { Services } from "../../../../../src/features/compose/core/up/order.ts";
import { withoutTemplates } from "../../../../../src/features/compose/core/project/process.ts";
import { composeContainer, type ContainerOptions } from "../../cli/up/compose-host.ts";

function servicesOf(db: object): Services {
  return new Map([["db", db]]) as Services;
}

test("compose flags: the labels of Compose 1 and 2 give absolute, quoted paths", (t) => {
  const flagsOf = (working_dir: string, config_files: string, environment_file = ""): string =>
    composeFlagsOf(
      composeContainer({ labels: { working_dir, config_files, environment_file } }).Labels,
    );

  t.is(flagsOf("", ""), "-p shop");
  t.is(
    flagsOf("/a", "/a/b.yml", "/c,/it's $x"),
    "-p shop -f /a/b.yml --env-file /c --env-file '/it'\\''s $x'",
  );
  t.is(flagsOf("/a", "/b/c.yml"), "-p shop --project-directory /a -f /b/c.yml");
  t.is(flagsOf("/a", "-"), "-p shop --project-directory /a -f -");
  t.is(flagsOf("/a", "b.yml,c.yml", "d"), "-p shop -f /a/b.yml -f /a/c.yml --env-file /a/d");
  t.is(flagsOf("/a/b", "b/c.yml,d.yml"), "-p shop -f /a/b/c.yml -f /a/d.yml");
  t.is(flagsOf("/a", "../b.yml"), "-p shop -f /a/b.yml");
});

test("changed variables: added, changed and dropped ones count, but not the image's", (t) => {
  const changes = (env: readonly string[], files: object, labels = {}): string | undefined => {
    const container = composeContainer({ env });
    Object.assign(container.Labels, labels);
    const services = servicesOf({ environment: new Map(Object.entries(files)) });
    const defaults = new Map([[container.Id, ["PATH=/bin", "LANG=C"]]]);
    return changedVariables([container], services, defaults)?.text.split(": ")[1];
  };

  t.is(changes(["A=1=2", "PATH=/bin", "LANG=C"], { A: "1=2", LANG: "C" }), undefined);
  t.is(changes(["A=1", "B=1"], { A: "2", C: "" }), "A, B, C of db");
  t.is(changes(["PATH=/bin", "LANG=de"], { PATH: "/opt" }), "LANG, PATH of db");
  t.is(changes(["A=1", "B", "LANG"], { A: null, B: null, C: null, LANG: null }), "A of db");
  t.is(changes(["A={{x}}", "affinity:container==1"], { A: withoutTemplates("{{x}}") }), undefined);
  t.is(changes(["A=1"], {}, { "com.docker.compose.oneoff": "True" }), undefined);
  t.is(changes([], { A: "1" }, { "com.docker.compose.config-hash": "none" }), undefined);
});

test("compose rivals: a second copy is refused on data, and needs consent elsewhere", (t) => {
  const verdict = (other: ContainerOptions, own: object, facts = {}): string => {
    const write = { project: "shop", key: "db", image: "app", isBuilt: false, target: "/data" };
    const result = judgeComposeOverlap({
      write: { ...write, isExternal: false, ...own },
      container: composeContainer({ project: "live", image: "app", ...other }),
      ...{ shared: "rows", isNew: true, isSameFolder: false, ...facts },
    });
    return result.ok ? (result.value ? "consent" : "allowed") : "refused";
  };

  t.is(verdict({}, {}, { isNew: false }), "refused");
  t.is(verdict({ key: "pg", image: "postgres:17" }, { image: "postgres:18" }), "refused");
  t.is(verdict({ image: "live_db" }, { image: "shop-db", isBuilt: true }), "refused");
  t.is(verdict({ image: "other" }, {}, { isSameFolder: true }), "refused");
  t.is(verdict({}, { isExternal: true }, { isSameFolder: true }), "refused");
  t.is(verdict({}, { isExternal: true }), "allowed");
  t.is(verdict({ key: "backup", image: "other" }, {}), "allowed");
  t.is(verdict({}, { target: "/uploads" }), "consent");
  t.is(verdict({}, { target: "/uploads" }, { isNew: false }), "allowed");
});

test("old names: a known name follows the usual one, once", (t) => {
  const aliasesOf = (aliases: readonly string[], known: string): unknown => {
    const services = servicesOf({ networks: new Map([["default", { aliases }]]) });
    return withOldNames("shop", services, [known]).get("db")?.networks?.get("default")?.aliases;
  };

  t.deepEqual(aliasesOf(["shop-db-1"], "shop_db_1"), ["shop-db-1", "shop_db_1"]);
  t.deepEqual(aliasesOf(["shop-db-1"], "shop-db-1"), ["shop-db-1"]);
  t.deepEqual(aliasesOf(["shop_db_1", "shop-db-1"], "shop_db_1"), ["shop_db_1", "shop-db-1"]);
  t.deepEqual(aliasesOf(["named"], "shop_db_1"), ["named"]);
});
