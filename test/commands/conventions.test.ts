import test from "ava";
import { allCommands } from "../../tools/cli-reference/render.ts";
import { service } from "../cli/cluster.ts";
import { skein } from "../cli/run-in-process.ts";

const commands = await allCommands();

test("--json: every command with -o json has it", (t) => {
  for (const [path, { flags }] of commands) {
    const hasJson = flags.some(({ short, choices }) => short === "o" && choices?.includes("json"));
    t.is(flags.filter(({ name }) => name === "json").length, hasJson ? 1 : 0, path);
  }
});

test("--json: prints the same as -o json, and conflicts with other formats", async (t) => {
  const routes = {
    "GET /services": { json: [service()] },
    "GET /tasks": { json: [] },
    "GET /nodes": { json: [] },
  };
  const run = (flags: string) => skein(`service ls ${flags}`.split(" "), { routes });
  const { stdout } = await run("-o json");

  t.is((JSON.parse(stdout) as unknown[]).length, 1);
  for (const flags of ["--json", "--json -o json"]) t.like(await run(flags), { code: 0, stdout });
  t.regex((await run("--json=false")).stdout, /^ID /);
  for (const flags of ["--json -o yaml", "--json --format table"])
    t.regex((await run(flags)).stderr, /^use only one of --format, --output and --json/);
});

test("timeouts: each takes a duration, and those in seconds keep their numbers", (t) => {
  for (const [path, { flags }] of commands) {
    for (const flag of flags.filter(({ name }) => name.endsWith("timeout"))) {
      const read = (text: string): unknown => {
        const parsed = flag.accept(text, undefined);
        return parsed.ok ? parsed.value : "refused";
      };
      t.not(read("5m"), "refused", `${path} --${flag.name}`);
      if (flag.takes !== "seconds") continue;
      t.deepEqual(
        ["300", "5m", "0", "0s", "1ms", "-1", "-1s", "1.5", "soon"].map(read),
        [300, 300, 0, 0, 1, "refused", "refused", "refused", "refused"],
        `${path} --${flag.name}`,
      );
      if (flag.name === "timeout") t.is(read("25h"), "refused", path);
    }
  }
});
