import { connect } from "node:net";
import { text } from "node:stream/consumers";
import test from "ava";
import { ApiScene } from "../support/api-scene.ts";

test("client errors: a client that reads only after sending oversized headers receives 431", async (t) => {
  await using scene = await ApiScene.open();
  const client = connect({ path: scene.socket, allowHalfOpen: true }).on("error", () => undefined);
  const request = `GET /${"x".repeat(4 * 1024 * 1024)} HTTP/1.1\r\nHost: d\r\n\r\n`;

  t.falsy(await new Promise((resolve) => client.write(request, resolve)));

  t.regex(await text(client), /^HTTP\/1\.1 431 /);
});

test("client errors: a malformed request yields 400 and closes the connection", async (t) => {
  await using scene = await ApiScene.open();
  const client = connect(scene.socket);
  client.write("not HTTP\r\n\r\n");

  t.is(await text(client), "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
});
