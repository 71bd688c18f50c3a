import test from "ava";
import { makeService, type ServiceSpec } from "../../../src/model/generated/types.ts";
import { copySourceOf } from "../../../src/manager/volumes/core/copy-method.ts";
import { mounting, withDirectory } from "../../support/volumes.ts";

function sourceOf(name: string, ...specs: readonly ServiceSpec[]) {
  const source = copySourceOf(
    name,
    specs.map((spec) => makeService({ id: spec.annotations.name, spec })),
  );
  return source.ok ? source.value : { error: source.error };
}

test("copy method: the strongest method and the shortest limit of the writers apply", (t) => {
  const labelled = (method: string, limit: string) =>
    mounting(method, ["data"], {
      labels: { "skein.backup": method, "skein.backup.pause-limit": limit },
    });
  const [live, off] = [labelled("live", "30s"), labelled("off", "20s")];
  const reader = mounting("web", ["data"], { mount: { readonly: true } });

  t.like(sourceOf("unused", off), { method: "pause", pauseLimitMs: 10_000 });
  t.like(sourceOf("data", off, reader), { method: "off" });
  t.like(sourceOf("data", off, live), { method: "live", pauseLimitMs: 20_000 });
  t.like(sourceOf("data", live, mounting("db", ["data"])), {
    method: "pause",
    pauseLimitMs: 30_000,
  });
});

test("copy method: a command applies to exactly one of its service's volumes", (t) => {
  const db = (names: readonly string[], path?: string) =>
    mounting("db", names, {
      labels: {
        "skein.backup.command": "dump",
        ...(path !== undefined && { "skein.backup.path": path }),
      },
    });
  const error =
    "set skein.backup.path on db to the directory that its backup command archives, in /data0 or /data1";

  t.like(sourceOf("data", db(["data"])), { command: "dump", serviceId: "db", subpath: "" });
  t.like(sourceOf("data", db(["data", "logs"])), { error });
  t.like(sourceOf("data", db(["data", "logs"], "/data")), { error });
  t.like(sourceOf("data", db(["data", "logs"], "/data0/18/main/")), { subpath: "18/main" });
  t.like(sourceOf("logs", db(["data", "logs"], "/data0")), { method: "pause" });
  t.like(sourceOf("dir", withDirectory(db([]), "dir", "/srv", { source: "/srv/pg" })), {
    method: "command",
    subpath: "pg",
  });
});
