import test from "ava";
import { dependenciesOf } from "../../../src/manager/orchestrator/health/dependencies.ts";
import {
  makeReleaseDependency,
  makeService,
  type ReleaseDependency,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { replicatedSpec } from "../../simulator/operator.ts";

/** Returns the dependencies of `web`. `shop_x_db` belongs to the project `shop_x`. */
function find(variables: Record<string, string>, ...declared: ReleaseDependency[]): string {
  const all = ["web", "api", "db", "x_db"].map((id) => {
    const spec = replicatedSpec(`shop_${id}`, 1, { env: [variables[id] ?? ""] });
    const labels = {
      [STACK_LABEL]: id === "x_db" ? "shop_x" : "shop",
      [LABELS.composeService.key]: id,
    };
    return makeService({ id, spec: { ...spec, annotations: { ...spec.annotations, labels } } });
  });
  const services = { byName: (name: string) => all.find(({ id }) => `shop_${id}` === name) };
  return dependenciesOf({ services }, all[0]!, declared)
    .map(({ id }) => id)
    .join();
}

test("dependenciesOf: a variable counts only where it names a host of the project", (t) => {
  for (const web of ["URL=postgres://api:secret@db/api", "DB=db:5432", "PGHOST=db", "A=http://db"])
    t.is(find({ web }), "db", web);
  for (const web of ["USER=db", "URL=http://db.example.org/api", "HOST=web", "HOST=x_db"])
    t.is(find({ web }), "", web);
});

test("dependenciesOf: follows chains, but omits optional and mutual dependencies", (t) => {
  const edge = makeReleaseDependency({ service: "web", on: "api", required: true });
  t.is(find({ api: "HOST=db" }, edge), "api,db");
  t.is(find({ web: "HOST=api" }, { ...edge, required: false }), "");
  t.is(find({ api: "PEERS=web:80,db:80" }, edge), "db");
});
