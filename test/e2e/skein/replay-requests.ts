// Runs in a container: `replay-requests.js SOCKET DIRECTORY NAME=VALUE…` replays every .http file.
// The format is described in test/fixtures/clients/README.md.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { request, type IncomingMessage } from "node:http";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { join } from "node:path";

type Variables = Map<string, string>;

const [socketPath = "", directory = "", ...assignments] = process.argv.slice(2);
assert.notEqual(socketPath, "");

const textWith =
  (check: (text: string) => boolean) =>
  (value: unknown): boolean =>
    typeof value === "string" && check(value);

const KINDS: Readonly<Record<string, (value: unknown) => boolean>> = {
  array: Array.isArray,
  boolean: (value) => typeof value === "boolean",
  CIDR: textWith((text) => isIP(/^(.+)\/\d+$/.exec(text)?.[1] ?? "") !== 0),
  integer: Number.isInteger,
  IP: textWith((text) => isIP(text) !== 0),
  object: (value) => value instanceof Object && !Array.isArray(value),
  string: textWith(() => true),
  text: textWith((text) => text !== ""),
  time: textWith((text) => text[10] === "T" && !Number.isNaN(Date.parse(text))),
};

const textOf = (value: unknown): string =>
  typeof value === "string" ? value : JSON.stringify(value);

function select(reply: object, path: string): unknown[] {
  const rooted = /^(status$|header\.)/.test(path) ? path : `body.${path}`;
  return (rooted.match(/"[^"]+"|\[\]|\{\}|[\w-]+/g) ?? []).reduce<unknown[]>(
    (values, step) =>
      values.flatMap((value) => {
        const fields = (value ?? {}) as Record<string, unknown>;
        if (step === "[]" || step === "{}") return Object.values(fields);
        return [fields[step.replaceAll('"', "")] ?? undefined];
      }),
    [reply],
  );
}

function send(message: string): Promise<IncomingMessage> {
  const [head = "", body] = message.split("\n\n");
  const [requestLine = "", ...lines] = head.split("\n");
  const [method, path] = requestLine.split(" ");
  const headers = Object.fromEntries(
    lines.map((line) => line.split(/: ?(.*)/, 2) as [string, string]),
  );
  return new Promise((resolve, reject) => {
    request({ socketPath, method, path, headers, setHost: !("Host" in headers) }, resolve)
      .on("upgrade", (response, socket) => {
        socket.destroy();
        resolve(response);
      })
      .on("error", reject)
      .end(body);
  });
}

async function readBody(response: IncomingMessage, streamMs: number): Promise<unknown> {
  if (response.statusCode === 101) return undefined;
  let text = "";
  await new Promise<void>((resolve) => {
    if (streamMs > 0) setTimeout(resolve, streamMs).unref();
    response.setEncoding("utf8").on("end", resolve);
    response.on("data", (chunk: string) => {
      text += chunk;
      if (streamMs > 0 && chunk.includes("\n")) resolve();
    });
  });
  if (streamMs > 0) response.destroy();
  if (!/^[[{]/.test(text)) return undefined;
  return JSON.parse(streamMs > 0 ? `[${text.split("\n").slice(0, -1).join()}]` : text);
}

async function replay(file: string, template: string, variables: Variables): Promise<void> {
  const block = template.replace(
    /\{(\w+)\}/g,
    (_, name: string) => variables.get(name) ?? assert.fail(`${file}: no value for ${name}`),
  );
  const message = block.replace(/^#.*$/gm, "").trim();
  const response = await send(message);
  const body = await readBody(response, Number(/^# stream: (\d+)/m.exec(block)?.[1] ?? 0));
  const reply = { status: response.statusCode, header: response.headers, body };

  const expectations = block.matchAll(/^# expects: (\S+) is (?:an? )?(.+?)( or absent)?$/gm);
  for (const [rule, path = "", kind = "", optional] of expectations) {
    const matches = KINDS[kind] ?? ((value): boolean => kind.split("|").includes(textOf(value)));
    for (const value of select(reply, path)) {
      const isValid = value === undefined ? optional !== undefined : matches(value);
      assert.ok(isValid, `${file}: ${message}\n${rule}, but got ${textOf(value)}`);
    }
  }
  for (const [, name = "", path = "", limit] of block.matchAll(
    /^# save: (\w+) = ([^,\n]+)(?:, at most (.+))?$/gm,
  )) {
    const value = select(reply, path).find((each) => each !== undefined);
    if (value === undefined || variables.has(name)) continue;
    variables.set(name, limit !== undefined && limit < textOf(value) ? limit : textOf(value));
  }
}

for (const file of readdirSync(directory).filter((name) => name.endsWith(".http"))) {
  const variables: Variables = new Map(
    assignments.map((each) => each.split("=") as [string, string]),
  );
  variables.set("container", hostname());
  for (const block of readFileSync(join(directory, file), "utf8").split("###\n"))
    await replay(file, block, variables);
  console.log(`${file}: ok`);
}
