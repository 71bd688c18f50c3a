import test from "ava";
import { runLine } from "./command-line.ts";
import { DATA_PROBLEMS, withDatabase } from "./data-problems.ts";

/** Returns the sentence's commands, and one for each label that it suggests. */
function commandsIn(sentence: string): readonly string[] {
  return Array.from(
    sentence.matchAll(/"(skein [^"]+)"|(skein\.[\w.]+=\w+)/g),
    ([, command, label]) => command ?? `skein service update --detach --label-add ${label} db`,
  );
}

for (const [title, { text, ways, node = "w2", cause }] of Object.entries(DATA_PROBLEMS)) {
  test.serial(`explain: when ${title}, each command that it prints ends the problem`, async (t) => {
    for (let way = 0; way < ways; way++) {
      const scene = await withDatabase();
      await cause(scene);
      const before = await scene.explain("db");
      const commands = commandsIn(before.split("\n").find((line) => text.test(line)) ?? "");
      t.is(commands.length, ways, before);
      const command = commands[way]!.replace("NODE", node);

      await runLine(scene.cluster, command);
      await scene.cluster.sim.advance(15_000);

      const after = await scene.explain("db");
      t.regex(after, /^db runs ([12]) of \1 replicas/, command);
      t.notRegex(after, text, command);
      t.notRegex(after, /will wait|has waited/, command);
    }
  });
}
