import { engineTask } from "../../conformance/engine-fixture.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DEFAULT_ENGINE_TITLE } from "../rig/newer-engine.ts";
import { Rig } from "../rig/rig.ts";
import { newOwner, open } from "../rig/task-engine.ts";

const rigTest = await rigTests();
const NEVER = new AbortController().signal;

for (const [name, spec] of [
  [DEFAULT_ENGINE_TITLE, {}],
  ["docker 26.1", { engine: "newer" }],
] as const) {
  rigTest(`${name}: a power cut counts as an interruption, unlike an exit with 255`, async (t) => {
    await using rig = await Rig.up({ hosts: [spec] });
    const [host, owner] = [rig.host(1), newOwner()];
    const cut = engineTask({ image: IMAGE, command: ["sleep", "1000"] });
    const failing = engineTask({ image: IMAGE, command: ["sh", "-c", "exit 255"] });
    const before = open(host, owner);
    for (const task of [cut, failing]) {
      await before.prepare(task, NEVER);
      await before.start(task, NEVER);
    }
    t.is((await before.wait(failing, NEVER)).error, "task: non-zero exit (255)");
    await before.close();

    await host.crash();
    await host.startEngine();

    const after = open(host, owner);
    const { error = "" } = await after.wait(cut, NEVER).finally(() => after.close());
    t.regex(error, /\(255\): interrupted by a shutdown/);
  });
}
