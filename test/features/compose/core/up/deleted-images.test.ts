import test from "ava";
import { deletedImages } from "../../../../../src/features/compose/core/up/deleted-images.ts";

const BUILT = [
  { name: "shop-web", hasDefaultName: true },
  { name: "api:dev", hasDefaultName: false },
];

for (const [Name, Tags, scopes] of [
  ["shop-web", ["latest"], ["local", "all"]],
  ["shop-web", [], ["local", "all"]],
  ["shop-web", ["v1"], []],
  ["shop-web", ["latest", "v1"], []],
  ["shop-db", ["latest"], []],
  ["api", ["dev"], ["all"]],
  ["api", ["dev", "v1"], []],
  ["api", [], []],
] as const) {
  test(`deletedImages: ${Name} with the tags [${Tags.join()}] is deleted by [${scopes.join()}]`, (t) => {
    const deleting = (["local", "all"] as const).filter(
      (scope) => deletedImages([{ Name, Tags }], BUILT, scope).length > 0,
    );

    t.deepEqual(deleting, [...scopes]);
  });
}
