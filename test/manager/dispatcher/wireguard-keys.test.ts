import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
  type NodeDescription,
} from "../../../src/model/generated/types.ts";
import { wireGuardKeyOf } from "../../../src/model/node/wireguard-keys.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { Scene } from "./scene.ts";

test.serial("dispatcher: rejects a WireGuard key that another node uses", async (t) => {
  const scene = await Scene.begin();
  for (const id of ["n1", "n2"]) await scene.addNode(id);
  scene.lead();
  const [one, two] = [scene.worker("n1"), scene.worker("n2")];
  const withKey = (letter: string): NodeDescription => {
    const labels = { [LABELS.wireGuardKey.key]: `${letter.repeat(42)}A=` };
    return makeNodeDescription({ hostname: "h", engine: makeEngineDescription({ labels }) });
  };
  const keyOf = (id: string): string => wireGuardKeyOf(scene.node(id));
  await one.register(withKey("A"));
  await two.register(withKey("B"));

  const error = await t.throwsAsync(two.register(withKey("A")));

  t.is(errorCodeOf(error), "permissionDenied");
  t.regex(error.message, /^Node n2 reports the WireGuard key of node n1 \(h\)/);
  t.is(keyOf("n2"), `${"B".repeat(42)}A=`);
  // A key can be reused once its owner has replaced it.
  await one.register(withKey("C"));
  await two.register(withKey("A"));
  t.is(keyOf("n2"), `${"A".repeat(42)}A=`);
});
