import test from "ava";
import type * as Entries from "../../compat/cli/entries.ts";

const RELEASED = "../../src/cli/commands/entries.js";

test("compat: the released list and lookup still find init and the shortcuts", async (t) => {
  const { ENTRIES, findCommand } = (await import(RELEASED)) as typeof Entries;

  t.like(await ENTRIES.find(({ name }) => name === "init")?.load(), { name: "init" });
  t.like(await findCommand(["ps", "web"]), { path: "service ps", definition: { name: "ps" } });
});
