import test from "ava";
import type { Outcome, RunOptions } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const WITH_LOG = "command: valkey-server --appendonly yes";

/** The fixture runs no tasks. */
function up(swarm: SwarmFixture, more: string, options?: RunOptions): Promise<Outcome> {
  const text = `{services: {db: {image: "localhost:1/valkey", scale: 0, volumes: ["data:/data"], ${more}}}, volumes: {data: {}}}`;
  return swarm.run(["up"], { files: { "/zz/compose.yaml": text }, folder: "/zz", ...options });
}

test("up: names the loss and the setting of a Valkey without a log, until it has one", async (t) => {
  await using swarm = await SwarmFixture.open();

  t.regex(
    (await up(swarm, "")).stderr,
    /zz_db loses up to an hour.*valkey-cli config set.*"valkey-server --appendonly yes"/,
  );
  t.regex((await up(swarm, WITH_LOG)).stderr, /zz_db ignores its dump\.rdb/);
  t.notRegex((await up(swarm, WITH_LOG)).stderr, /appendonly/);
});

test("up: on a terminal, a deployed Valkey gets a log only after a question", async (t) => {
  await using swarm = await SwarmFixture.open();
  await up(swarm, "");
  const before = await swarm.spec("db");

  const { stderr } = await up(swarm, WITH_LOG, { columns: 200, input: "n" });

  t.regex(stderr, /It starts empty[^]*Nothing was changed/);
  t.deepEqual(await swarm.spec("db"), before);
});
