// The providers' APIs are mocks, written from their documentation.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { planRecords } from "../../../src/commands/entry/record-plan.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";

const rigTest = await rigTests();

type Reply = readonly [status: number, body: object];
type Api = (method: string, url: URL, body: Record<string, unknown>) => Reply;

/** Runs a recipe's script against `api`. Returns its error output, or "" if it succeeded. */
async function runRecipe(
  t: ExecutionContext,
  script: string,
  api: Api,
  variables: Readonly<Record<string, string>>,
  onOutput?: (stdout: string) => void,
): Promise<string> {
  if (!(await onPath("curl")) || !(await onPath("jq"))) await installPackages(["curl", "jq"]);
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const url = new URL(request.url!, "http://api.invalid");
      const [status, reply] =
        request.headers.authorization === "Bearer s3cret"
          ? api(request.method!, url, JSON.parse(body || "{}") as Record<string, unknown>)
          : [401, {}];
      response.writeHead(status).end(JSON.stringify(reply));
    });
  }).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const TOKEN_FILE = join(temporaryFolder(t), "token");
  writeFileSync(TOKEN_FILE, "\ufeffs3cret\r\n");
  const API = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { PATH: process.env["PATH"], API, TOKEN_FILE, ...variables };
  return new Promise((resolve) => {
    execFile("sh", [`deploy/entry/${script}`], { env }, (error, stdout, stderr) => {
      onOutput?.(stdout);
      resolve(error ? stderr || error.message : "");
    });
  });
}

function cloudflare(
  t: ExecutionContext,
  SKEIN_ENTRY: string,
  isFull = false,
  settings: object = { ttl: 60, proxied: false },
  more: Readonly<Record<string, string>> = {},
) {
  let result: Record<string, unknown>[] = [
    { id: "r1", type: "A", content: "192.0.2.1", ...settings },
    { id: "r2", type: "A", content: "192.0.2.11", ...settings },
    { id: "r3", type: "TXT", content: "v=spf1 -all" },
  ];
  const changes: string[] = [];
  const api: Api = (method, url, body) => {
    if (url.pathname === "/zones")
      return [200, { result: url.searchParams.get("name") === "shop.test" ? [{ id: "z" }] : [] }];
    if (method === "GET")
      return [200, { result: url.searchParams.get("name") === "*.shop.test" ? result : [] }];
    if (isFull) return [400, { errors: [{ message: "Record quota exceeded" }] }];
    changes.push([method, url.pathname, ...Object.values(body)].join(" "));
    if (method === "POST" && body["name"] === "*.shop.test")
      result.push({ id: `n${changes.length}`, ...body });
    if (method === "DELETE")
      result = result.filter(({ id }) => id !== url.pathname.split("/").at(-1));
    return [200, { result: {} }];
  };
  const variables = {
    SKEIN_ENTRY,
    ZONE_ID: "z",
    NAMES: "*.shop.test",
    TTL: "60",
    PROXIED: "",
    ...more,
  };
  return runRecipe(t, "cloudflare/update.sh", api, variables).then((error) => ({ error, changes }));
}

rigTest("cloudflare recipe: adds before it deletes, and keeps other records", async (t) => {
  t.deepEqual(await cloudflare(t, "192.0.2.11 2001:db8::1"), {
    error: "",
    changes: [
      "POST /zones/z/dns_records AAAA *.shop.test 2001:db8::1 60 false",
      "DELETE /zones/z/dns_records/r1",
    ],
  });
  t.deepEqual(await cloudflare(t, "192.0.2.11 192.0.2.1"), { error: "", changes: [] });
});

rigTest("cloudflare recipe: shortens an existing TTL, and keeps a name proxied", async (t) => {
  t.deepEqual(await cloudflare(t, "192.0.2.11", false, { ttl: 3600, proxied: false }), {
    error: "",
    changes: ["DELETE /zones/z/dns_records/r1", "PATCH /zones/z/dns_records/r2 60 false"],
  });
  const addresses = "192.0.2.1 192.0.2.11 192.0.2.2";
  t.deepEqual(await cloudflare(t, addresses, false, { ttl: 1, proxied: true }), {
    error: "",
    changes: ["POST /zones/z/dns_records A *.shop.test 192.0.2.2 1 true"],
  });
});

rigTest("cloudflare recipe: fails with the API's error, or without addresses", async (t) => {
  t.regex((await cloudflare(t, "192.0.2.2", true)).error, /Record quota exceeded/);
  const { error, changes } = await cloudflare(t, "");
  t.deepEqual([error.includes("SKEIN_ENTRY"), changes], [true, []]);
});

rigTest("cloudflare recipe: names a bad setting before any change", async (t) => {
  for (const [more, message] of [
    [{ NAMES: "www" }, /NAMES must have full names/],
    [{ PROXIED: "False" }, /PROXIED must be/],
    [{ TTL: "1m" }, /TTL must be/],
    [{ ZONE_ID: "", ZONE: "other.test" }, /exactly one zone other.test/],
    [{ NAMES: "", SKEIN_NAMES: "*.shop.test" }, /No name leads to this cluster/],
    [{ PLAN: "true", ZONE_ID: "", ZONE: "shop.test" }, /^$/],
  ] as const) {
    const { error, changes } = await cloudflare(t, "192.0.2.2", false, undefined, more);
    t.regex(error, message);
    t.deepEqual(changes, []);
  }
});

rigTest(
  "cloudflare recipe: a name that does not read back fails, and the next is still set",
  async (t) => {
    const { error, changes } = await cloudflare(t, "192.0.2.1", false, undefined, {
      NAMES: "www.eu *.Shop.test.",
    });
    t.regex(error, /^www.eu reads back as ""[^\n]*\n$/);
    t.is(changes.at(-1), "DELETE /zones/z/dns_records/r2");
  },
);

rigTest("cloudflare recipe: private addresses replace public ones only on request", async (t) => {
  const record = { content: "203.0.113.1" };
  const { error, changes } = await cloudflare(t, "172.31.0.5 100.64.0.1 fd00::1", false, record);
  t.regex(error, /only private addresses/);
  t.deepEqual(changes, []);
  t.is((await cloudflare(t, "172.31.0.5", false, record, { ALLOW_PRIVATE: "true" })).error, "");
  t.is((await cloudflare(t, "172.32.0.5", false, record)).error, "");
});

for (const [type, content] of [
  ["A", "192.0.2.1"],
  ["CNAME", "old.test"],
] as const) {
  rigTest(
    `cloudflare recipe: takes a name from a wildcard's ${type} only on request`,
    async (t) => {
      const name = "blog.eu.shop.test";
      const wildcard = { id: "w", name: "*.shop.test", type, content, ttl: 1, proxied: true };
      const written: Record<string, unknown>[] = [];
      const api: Api = (method, { searchParams }, body) => {
        if (method !== "GET") written.push(body);
        return [
          200,
          {
            result: [wildcard, ...written].filter((each) => each.name === searchParams.get("name")),
          },
        ];
      };
      const run = async (more: Readonly<Record<string, string>>): Promise<string> => {
        const variables = { SKEIN_ENTRY: "192.0.2.2", ZONE_ID: "z", TTL: "60", ...more };
        let output = "";
        const error = await runRecipe(
          t,
          "cloudflare/update.sh",
          api,
          variables,
          (stdout) => (output = stdout),
        );
        return output + error;
      };

      t.regex(await run({ SKEIN_NAMES: name }), /is left alone/);
      t.like(planRecords(await run({ NAMES: name, PLAN: "true" }), [name], ["192.0.2.2"]), {
        lines: [`take   ${name} from server ${content}`, `add    ${name} A 192.0.2.2`],
        deletes: true,
      });
      t.deepEqual(written, []);

      t.is(await run({ NAMES: name, ALLOW_PRIVATE: "true" }), `${name}: 192.0.2.2\n`);
      t.deepEqual(written, [{ type: "A", name, content: "192.0.2.2", ttl: 1, proxied: true }]);
    },
  );
}

rigTest("hetzner recipe: a plan assigns nothing", async (t) => {
  t.deepEqual(await hetzner(t, "10.0.0.2", "success", "true"), { error: "", assigned: [] });
});

/** The floating IP is on server 1, and server 2 is on the second page. */
function hetzner(t: ExecutionContext, SKEIN_ENTRY: string, status = "success", PLAN = "") {
  const servers = [
    { id: 1, public_net: { ipv4: { ip: "192.0.2.1" } }, private_net: [] },
    { id: 2, public_net: { ipv4: null }, private_net: [{ ip: "10.0.0.2" }] },
  ];
  const assigned: unknown[] = [];
  const api: Api = (_method, { pathname, searchParams }, body) => {
    const page = Number(searchParams.get("page"));
    const meta = { pagination: { next_page: page === 1 ? 2 : null } };
    if (pathname === "/servers") return [200, { servers: [servers[page - 1]], meta }];
    if (pathname === "/floating_ips/7")
      return [200, { floating_ip: { server: assigned.at(-1) ?? 1 } }];
    if (pathname === "/actions/9") return [200, { action: { id: 9, status } }];
    if (pathname !== "/floating_ips/7/actions/assign") return [404, {}];
    assigned.push(body["server"]);
    return [201, { action: { id: 9, status: "running" } }];
  };
  const variables = { SKEIN_ENTRY, PLAN, FLOATING_IP_ID: "7" };
  return runRecipe(t, "hetzner/assign.sh", api, variables).then((error) => ({ error, assigned }));
}

rigTest("hetzner recipe: moves the address only if the first node has changed", async (t) => {
  t.deepEqual(await hetzner(t, "192.0.2.1 10.0.0.2"), { error: "", assigned: [] });
  t.deepEqual(await hetzner(t, "10.0.0.2 192.0.2.1"), { error: "", assigned: [2] });
});

rigTest("hetzner recipe: fails for an unknown address and a failed action", async (t) => {
  t.regex((await hetzner(t, "192.0.2.9")).error, /No server has the IPv4 address 192.0.2.9/);
  t.regex((await hetzner(t, "10.0.0.2", "error")).error, /"status":"error"/);
});
