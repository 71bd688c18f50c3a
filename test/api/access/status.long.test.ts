import test from "ava";
import { skein } from "../../cli/run-in-process.ts";
import { until } from "../../node/machines.ts";
import { container, specOf } from "./deployer-cases.ts";
import { openRoleScene } from "./scene.ts";

test("deployer: status and explain show its own project, and no other's output", async (t) => {
  const { admin, deployers, machine } = await openRoleScene(t);
  const run = (socket: string, line: string) =>
    skein(line.split(" "), { host: `unix://${machine.path}/${socket}.sock` });
  const crash = async (stack: string, word: string): Promise<void> => {
    const spec = specOf(
      stack,
      "web",
      container({ Command: ["sh", "-c", `echo ${word}; exit 1`] }),
      {
        Mode: { Replicated: { Replicas: 1 } },
        TaskTemplate: { RestartPolicy: { Condition: "none" } },
      },
    );
    await admin("POST /services/create", spec);
    await until("status has the output", async () =>
      (await run("admin", "status")).stdout.includes(word),
    );
  };

  await crash("shop_x", "private");
  t.like(await run("shop", "status -f {{.headline}}"), { code: 0, stdout: "Nothing is wrong\n" });
  await crash("shop", "mine");

  const { code, stdout } = await run("shop", "status");
  t.is(code, 2);
  t.regex(stdout, /^One thing is wrong.*shop +shop_web is down.*\| mine/s);
  t.regex((await run("shop", "explain shop")).stdout, /^project shop\n.*shop_web\.1 failed/s);
  t.regex((await run("shop", "explain --type project shop_x")).stderr, /no such project/);
  for (const path of ["overview", "volumes", "timeline"])
    t.notRegex((await deployers.shop(`GET /board/api/${path}`)).text, /private|shop_x|denied/);
  for (const line of ["board", "risks"]) t.regex((await run("shop", line)).stderr, /Access denied/);
});
