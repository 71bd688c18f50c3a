import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { EngineClient } from "../../../src/cli/client/client.ts";
import { awaitCertificates } from "../../../src/features/proxy/cli/await-certificates.ts";
import { RecordedDaemon } from "../../cli/recorded-daemon.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";

/** The CA succeeds after `needed` further orders. */
async function outcome(needed: number): Promise<string> {
  let orders = 0;
  await using daemon = await new RecordedDaemon({
    "GET /skein/proxy": { json: { State: "running" } },
    "GET /skein/certificates": () => ({
      json: [{ ID: orders < needed ? "" : "c1", Names: ["shop.test"], Problem: "no address" }],
    }),
    "POST /skein/certificates/shop.test/renew": () => ({ json: ++orders }),
  }).listen();
  const cli = inProcessCli({});
  const path = daemon.host.slice("unix://".length);
  const client = new EngineClient({ kind: "unix", path, text: daemon.host }, cli.interrupt);
  const text = await awaitCertificates({ ...cli, client, program: "skein" }, ["shop.test"]).then(
    () => cli.stdout.text,
    messageOf,
  );
  client.close();
  return `${orders} orders: ${text}`;
}

test("awaitCertificates: orders at most twice, and then reports the CA's error", async (t) => {
  t.regex(await outcome(0), /^0 orders: HTTPS is ready/);
  t.regex(await outcome(1), /^1 orders: Waiting.*\nHTTPS is ready for shop.test\./);
  t.regex(await outcome(3), /^2 orders: DNS is set.*\nno address/);
});
