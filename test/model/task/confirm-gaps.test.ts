import test from "ava";
import type { ServiceSpec } from "../../../src/model/generated/types.ts";
import { confirmGaps } from "../../../src/model/task/confirm-gaps.ts";
import { mounting } from "../../support/volumes.ts";

function server(name: string, image: string, line = "", env: readonly string[] = []): ServiceSpec {
  const spec = mounting(name, [name], { labels: { "skein.standby": "auto" } });
  const container = { ...spec.task.container!, image, env, args: line.split(" ") };
  return { ...spec, task: { ...spec.task, container } };
}

test("confirmGaps: Redis with its log has a gap, unless it syncs every write", (t) => {
  const gaps = (more: string): unknown =>
    confirmGaps([server("queue", "redis:8", `--appendonly yes${more}`)]);

  t.deepEqual(gaps(""), ['the memory of queue, which lacks "--appendfsync always"']);
  t.deepEqual(gaps(" --appendfsync always"), []);
});

test("confirmGaps: a single MongoDB has a gap, unless a client asks for the journal", (t) => {
  const web = (query: string): ServiceSpec =>
    server("web", "app", "", [`URL=mongodb://db/shop${query}`]);
  const mongo = server("db", "mongo:8");

  t.regex(confirmGaps([mongo, web("")]).join(), /^the memory of db, .*journal=true$/);
  t.deepEqual(confirmGaps([mongo, web("?w=1&journal=true")]), []);
  t.deepEqual(confirmGaps([server("db", "mongo:8", "--replSet rs0"), web("")]), []);
  t.deepEqual(confirmGaps([server("admin", "mongo-express")]), []);
});
