import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { EngineClient } from "../../../src/cli/client/client.ts";
import { ownContext } from "../../../src/cli/client/own-context.ts";
import type { CommandContext } from "../../../src/cli/command.ts";
import { switchContext } from "../../../src/features/hosts/cli/cluster-context.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";

const HOST = "ssh://root@a/run/skein/skein.sock";

const CASES = [
  { title: "stays after the answer no", answer: "n", yes: false, asks: true, follows: false },
  { title: "follows after the answer yes", answer: "y", yes: false, asks: true, follows: true },
  { title: "follows unasked with --yes", answer: "n", yes: true, asks: false, follows: true },
  { title: "follows unasked in a script", answer: "", yes: false, asks: false, follows: true },
];

for (const { title, answer, yes, asks, follows } of CASES) {
  test(`switchContext: docker ${title}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "skein-context-"));
    t.teardown(() => rmSync(folder, { recursive: true }));
    const cli = inProcessCli({});
    const client = new EngineClient({ kind: "unix", path: folder, text: folder }, cli.interrupt);
    t.teardown(() => client.close());
    const questions: string[] = [];
    const ask = (question: string): Promise<string> => {
      questions.push(question);
      return Promise.resolve(answer);
    };
    const context: CommandContext = {
      ...cli,
      ...(answer === "" ? {} : { ask }),
      env: { DOCKER_CONFIG: folder },
      exists: (path) => path.startsWith(folder) && existsSync(path),
      readTextFile: (path) => readFile(path, "utf8"),
      client,
      program: "skein",
    };

    await switchContext(context, "shop", HOST, yes);

    const settings = join(folder, "config.json");
    t.deepEqual(questions, asks ? ["Make the cluster docker's default? [y/N] "] : []);
    t.is(existsSync(settings) && readFileSync(settings, "utf8").includes('"shop"'), follows);
    t.is(cli.stdout.text.includes("also for docker"), follows);
    t.is(await ownContext(context), "shop");
  });
}
