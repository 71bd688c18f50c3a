import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import type { Api } from "./cloudflare-zone.ts";

export const TOKEN = "s3cret";

/** Serves a provider's API until the test ends, and returns its URL. */
export async function serveApi(
  t: ExecutionContext,
  api: (...call: Parameters<Api>) => ReturnType<Api> | Promise<ReturnType<Api>>,
  address = "127.0.0.1",
): Promise<string> {
  const server = createServer((request, response) => {
    void text(request).then(async (body) => {
      const url = new URL(request.url!, "http://api.invalid");
      const [status, reply] =
        request.headers.authorization === `Bearer ${TOKEN}`
          ? await api(request.method!, url, JSON.parse(body || "{}") as Record<string, unknown>)
          : [401, {}];
      response.writeHead(status).end(JSON.stringify(reply));
    });
  }).listen(0, address);
  t.teardown(() => void server.close());
  await once(server, "listening");
  return `http://${address}:${(server.address() as AddressInfo).port}`;
}

/** Runs a recipe's script against `api`. Returns its error output, or "" if it succeeded. */
export async function runRecipe(
  t: ExecutionContext,
  script: string,
  api: Api,
  variables: Readonly<Record<string, string>>,
  onOutput?: (stdout: string) => void,
): Promise<string> {
  if (!(await onPath("curl")) || !(await onPath("jq"))) await installPackages(["curl", "jq"]);
  const TOKEN_FILE = join(temporaryFolder(t), "token");
  writeFileSync(TOKEN_FILE, `\ufeff${TOKEN}\r\n`);
  const env = { PATH: process.env["PATH"], API: await serveApi(t, api), TOKEN_FILE, ...variables };
  return new Promise((resolve) => {
    execFile("sh", [`deploy/entry/${script}`], { env }, (error, stdout, stderr) => {
      onOutput?.(stdout);
      resolve(error ? stderr || error.message : "");
    });
  });
}
