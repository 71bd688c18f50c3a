import { json } from "node:stream/consumers";
import test from "ava";
import { WebhookRefusal, postJson } from "../../src/node/board/webhook.ts";
import { listen } from "../support/http-server.ts";
import { never } from "./scene.ts";
import { webhookBody } from "./webhook-body.ts";

test("webhook: an error names the cause and the host, but not the path", async (t) => {
  const closing = await listen(t, (request) => request.socket.destroy());
  const deadline = new AbortController();
  const silent = await listen(t, () => deadline.abort());
  const limited = await listen(t, (_, response) =>
    response.writeHead(429, { "Retry-After": "7" }).end(),
  );
  for (const [url, signal, message] of [
    [`http://${closing}`, never, /cannot be reached: .*(closed|ECONNRESET)/],
    [`https://${closing}`, never, /cannot be reached: .*SSL/],
    [`http://${silent}`, deadline.signal, /did not answer in time/],
  ] as const) {
    const error = await t.throwsAsync(postJson(`${url}/secret`, {}, signal), { message });
    t.regex(error.message, /^127\.0\.0\.1:(?!.*secret)/s);
  }

  const refusal = postJson(`http://${limited}/secret`, {}, never);
  t.like(await t.throwsAsync(refusal, { instanceOf: WebhookRefusal }), {
    message: `${limited} responded with status 429`,
    retryAfter: "7",
  });
});

test("webhook: a long problem fits Slack's and Discord's formats, and mentions no user", async (t) => {
  const texts: string[] = [];
  // Both require JSON with a text. Discord's Slack endpoint takes up to 2,000 characters.
  const host = await listen(t, (request, response) => {
    void json(request).then((body) => {
      const { text = "" } = body as { text?: string };
      const isJson = request.headers["content-type"] === "application/json";
      texts.push(text);
      if (!isJson || text === "" || text.length > 2000) response.writeHead(400).end();
      else if (request.url?.endsWith("/slack") === true) response.writeHead(204).end();
      else response.end("ok");
    });
  });
  const body = await webhookBody(`<!channel> @everyone @here ${"&".repeat(3000)}`);
  await postJson(`http://${host}/services/T0/B0/token`, body, never);
  await postJson(`http://${host}/api/webhooks/1/token/slack`, body, never);

  t.is(texts.length, 2);
  for (const text of texts) t.regex(text, /^eu: w1 is down\. (?!.*(<|@everyone|@here))/s);
});

test("webhook: a refusal has the receiver's reason, without any part of the URL", async (t) => {
  const host = await listen(t, ({ url, headers }, response) =>
    response.writeHead(400).end(`no channel\nat ${url} for ${headers.authorization}`),
  );

  await t.throwsAsync(postJson(`http://me:pass@${host}/v1/secret?key=token#end`, {}, never), {
    message: `${host} responded with status 400 (no channel at /v1/…?key=… for Basic …)`,
  });
});
