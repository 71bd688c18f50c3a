import { spawn } from "node:child_process";
import { makePost } from "../../../src/node/alerts/posts.ts";
import { bodyFor } from "../../../src/node/alerts/receivers.ts";
import { sendRequest } from "../../../src/node/alerts/send-request.ts";
import { postJson } from "../../../src/node/board/webhook.ts";
import { webhookBody } from "../../board/webhook-body.ts";
import { reservePort } from "../../support/addresses.ts";
import { testNeeding } from "../../support/requirements.ts";
import { condaProgram } from "../rig/conda.ts";
import { until } from "../rig/shell.ts";

const test = testNeeding("root", "micromamba");

test("webhook: ntfy shows a problem's title and detail with a template, and its text without one", async (t) => {
  const address = `127.0.0.1:${await reservePort()}`;
  const program = (await condaProgram("ntfy"))!;
  const server = spawn(program, ["serve", "--listen-http", address], { stdio: "ignore" });
  t.teardown(() => server.kill());
  const isUp = (): Promise<boolean> =>
    fetch(`http://${address}/v1/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until("ntfy listens", isUp);

  const url = `http://${address}/skein?template=yes&title={{.title}}&message={{.detail}}`;
  await postJson(url, await webhookBody("Silent for <6 s>."), new AbortController().signal);

  const response = await fetch(`http://${address}/skein/json?poll=1`);
  t.like(await response.json(), { title: "w1 is down", message: "Silent for <6 s>." });

  const plain = `http://${address}/plain#receiver=ntfy`;
  const post = makePost("eu", "open", { key: "", title: "w1 is down", detail: "Run:\nthis" });
  await sendRequest({ url: plain, body: bodyFor(plain, post) }, new AbortController().signal);
  const shown = await fetch(`http://${address}/plain/json?poll=1`);
  t.like(await shown.json(), { message: "eu: w1 is down. Run:\nthis" });
});
