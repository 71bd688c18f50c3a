// The proxy's own pages, with real Caddy on loopback.

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { ok } from "../../../src/base/result.ts";
import { LOGIN, USER } from "../../features/proxy/users.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { caddyProgram } from "./caddy-image.ts";
import { send, type Answer, type Target } from "./client.ts";
import { LocalCaddy } from "./local-caddy.ts";

const rigTest = await rigTests();
const directory = await mkdtemp(join(tmpdir(), "caddy-"));

const KEY_FILE = join(directory, "key");
await writeFile(KEY_FILE, "PRIVATE");
test.after.always(() => rm(directory, { recursive: true }));

const LEAK = `{file.${KEY_FILE}}`;
const page = {
  id: "p1",
  html: `<style>p{color:red}</style>Bis später ${LEAK} \\${LEAK} \\\\${LEAK} {{env.HOME}} \\} \\\\}`,
};
const protection = ok({ users: [USER] });
const HTML = { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" };

for (const release of ["current", "debian"] as const) {
  rigTest(`caddy, ${release}: a site that is stopped or down has a page`, async (t) => {
    using caddy = new LocalCaddy();
    // Only the newer one can wait.
    const waits = { serviceId: "web", confirms: false };
    if (release === "current") caddy.waitDirectory = directory;
    await caddy.start(await caddyProgram(release, directory), directory, {
      routes: [
        { page, waits },
        { path: "/plain", stripsPrefix: true, waits },
        { path: "/stopped", isStopped: true, page, protection, waits },
        { path: "/closed", isStopped: true, waits },
        { path: "/staff", page, protection, waits },
      ],
    });
    const get = (path: string, more: Partial<Target> = {}): Promise<Answer> =>
      send({ ...caddy.target, path, ...more });
    caddy.respond = (_, response) => response.writeHead(502).end("the application's own");
    t.like(await get("/"), { status: 502, text: "the application's own" });
    caddy.handled.length = 0;

    const maintenance = { ...HTML, "retry-after": "10" };
    t.like(await get("/stopped", { headers: LOGIN }), {
      status: 503,
      headers: maintenance,
      text: page.html,
    });
    t.like(await get("/stopped"), { status: 401, text: "" });
    t.regex((await get("/closed")).text, /down for maintenance\. Please try again later/);
    t.regex((await get("/closed", { body: "order" })).text, /Nothing was saved/);
    t.deepEqual(caddy.handled, []);

    caddy.stopReplicas();
    const [own, plain, form, guarded] = await Promise.all([
      get("/"),
      get("/plain/cart"),
      get("/", { body: "order" }),
      get("/staff"),
    ]);
    t.like(own, { status: 502, headers: HTML, text: page.html });
    t.like(plain, {
      status: 502,
      text: "This site does not answer. Please try again in a moment.\n",
    });
    t.is(form.status, 502);
    t.regex(form.text, /may or may not have been saved/);
    t.like(guarded, { status: 401, text: "" });
    t.regex(String(guarded.headers["www-authenticate"]), /^Basic/);
    await until("the log has the cause", () => /dial tcp 127\.0\.0\.1:\d+/.test(caddy.log));
    t.notRegex(caddy.log, /cart|Basic/);
  });
}
