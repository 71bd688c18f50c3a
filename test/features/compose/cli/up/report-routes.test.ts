import test from "ava";
import { EngineClient } from "../../../../../src/cli/client/client.ts";
import type { Step } from "../../../../../src/features/compose/cli/project/plan-project.ts";
import { reportRelease } from "../../../../../src/features/compose/cli/rollout/report-routes.ts";
import { RecordedDaemon } from "../../../../cli/recorded-daemon.ts";
import { InstantClock, inProcessCli } from "../../../../cli/run-in-process.ts";

const CLOSED = "Nothing listens on port 80 in shop_web.";
const status = (code: number): string =>
  `shop_web runs, but a request for / gets the status ${code}.`;

interface Start {
  readonly cause: string;
  readonly worksAfterMs?: number;
  readonly action?: Step["action"];
  readonly isRewound?: boolean;
}

/** Returns the seconds on a virtual clock, and the output. */
async function report(start: Start): Promise<string> {
  const { cause, worksAfterMs = Infinity, action = "create", isRewound } = start;
  const clock = new InstantClock();
  const route = { ServiceName: "shop_web", URL: "https://shop.test", Answered: true };
  const broken = { Broken: true, Problem: `The route shop.test does not work. ${cause}` };
  await using daemon = await new RecordedDaemon({
    "GET /skein/proxy": () => ({
      json: { Routes: [{ ...route, ...(clock.elapsedMs < worksAfterMs && broken) }] },
    }),
  }).listen();
  const cli = inProcessCli({ clock });
  const path = daemon.host.slice("unix://".length);
  const client = new EngineClient({ kind: "unix", path, text: daemon.host }, cli.interrupt);
  const step = {
    ...{ name: "shop_web", kind: "server", action },
    change: { spec: { Labels: { "skein.route": "shop.test" } } },
    before: action === "create" ? undefined : { tasks: [{ Status: { State: "running" } }] },
  } as unknown as Step;
  await reportRelease({ ...cli, client, program: "skein" }, "shop", [step], isRewound);
  client.close();
  return `${Math.floor(clock.elapsedMs / 1000)} s: ${cli.stdout.text}${cli.stderr.text}`;
}

const WAITED =
  /^20 s: Waiting up to a minute for https:..shop.test to start\. .*\n {2}https:..shop.test\n$/;
const FAILED_AT_ONCE = /^3 s: {3}https:..shop.test \(failing\)\nWARNING/;

for (const [title, start, expected] of [
  ["a first up waits for the port", { cause: CLOSED, worksAfterMs: 20_000 }, WAITED],
  ["a first up waits for the end of 503", { cause: status(503), worksAfterMs: 20_000 }, WAITED],
  [
    "a rewind waits for the port",
    { cause: CLOSED, worksAfterMs: 20_000, action: "update", isRewound: true },
    WAITED,
  ],
  ["a port that stays closed is failing", { cause: CLOSED }, /^60 s: .*\(failing\)\nWARNING/s],
  ["a status of 500 is no slow start", { cause: status(500) }, FAILED_AT_ONCE],
  ["an unchanged site is no slow start", { cause: CLOSED, action: "keep" }, FAILED_AT_ONCE],
] as const) {
  test(`reportRelease: ${title}`, async (t) => {
    t.regex(await report(start), expected);
  });
}
