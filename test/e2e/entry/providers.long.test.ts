// The providers' APIs are mocks, written from their documentation.
import type { ExecutionContext } from "ava";
import { planRecords } from "../../../src/commands/entry/record-plan.ts";
import { rigTests } from "../rig/guard.ts";
import { CloudflareZone, type Api } from "./cloudflare-zone.ts";
import { runRecipe } from "./recipe.ts";

const rigTest = await rigTests();

function cloudflare(
  t: ExecutionContext,
  SKEIN_ENTRY: string,
  isFull = false,
  settings: object = { ttl: 60, proxied: false },
  more: Readonly<Record<string, string>> = {},
) {
  const name = "*.shop.test";
  const zone = new CloudflareZone([
    { id: "r1", name, type: "A", content: "192.0.2.1", ...settings },
    { id: "r2", name, type: "A", content: "192.0.2.11", ...settings },
    { id: "r3", name, type: "TXT", content: "v=spf1 -all" },
  ]);
  zone.isRefused = () => isFull;
  const variables = {
    SKEIN_ENTRY,
    ZONE_ID: "z",
    NAMES: "*.shop.test",
    TTL: "60",
    PROXIED: "",
    ...more,
  };
  return runRecipe(t, "cloudflare/update.sh", zone.api, variables).then((error) => ({
    error,
    changes: zone.batches.flat(),
  }));
}

rigTest("cloudflare recipe: adds before it deletes, and keeps other records", async (t) => {
  t.deepEqual(await cloudflare(t, "192.0.2.11 2001:db8::1"), {
    error: "",
    changes: ["post AAAA *.shop.test 2001:db8::1 60 false", "delete r1"],
  });
  t.deepEqual(await cloudflare(t, "192.0.2.11 192.0.2.1"), { error: "", changes: [] });
});

rigTest("cloudflare recipe: shortens an existing TTL, and keeps a name proxied", async (t) => {
  t.deepEqual(await cloudflare(t, "192.0.2.11", false, { ttl: 3600, proxied: false }), {
    error: "",
    changes: ["patch r2 60 false", "delete r1"],
  });
  const addresses = "192.0.2.1 192.0.2.11 192.0.2.2";
  t.deepEqual(await cloudflare(t, addresses, false, { ttl: 1, proxied: true }), {
    error: "",
    changes: ["post A *.shop.test 192.0.2.2 1 true"],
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
    t.is(changes.at(-1), "delete r2");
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
      const zone = new CloudflareZone([wildcard]);
      const run = async (more: Readonly<Record<string, string>>): Promise<string> => {
        const variables = { SKEIN_ENTRY: "192.0.2.2", ZONE_ID: "z", TTL: "60", ...more };
        let output = "";
        const error = await runRecipe(
          t,
          "cloudflare/update.sh",
          zone.api,
          variables,
          (stdout) => (output = stdout),
        );
        return output + error;
      };

      t.regex(await run({ SKEIN_NAMES: name }), /is left alone/);
      t.like(planRecords(await run({ NAMES: name, PLAN: "true" }), [name], ["192.0.2.2"]), {
        lines: [`take   ${name} from server ${content}`, `add    ${name} A 192.0.2.2 (proxied)`],
        deletes: true,
      });
      t.deepEqual(zone.batches, []);

      t.is(await run({ NAMES: name, ALLOW_PRIVATE: "true" }), `${name}: 192.0.2.2\n`);
      t.deepEqual(zone.batches, [[`post A ${name} 192.0.2.2 1 true`]]);
    },
  );
}

/** Each of the names has the addresses .1 and .2. */
function manyNames(t: ExecutionContext, count: number) {
  const names = Array.from({ length: count }, (_, index) => `n${index}.shop.test`);
  const zone = new CloudflareZone(
    names.flatMap((name) =>
      ["192.0.2.1", "192.0.2.2"].map((content) => ({
        id: `${name}/${content}`,
        name,
        type: "A",
        content,
        ttl: 60,
        proxied: false,
      })),
    ),
  );
  const variables = { ZONE_ID: "z", TTL: "60", SKEIN_NAMES: names.join(" ") };
  const run = (SKEIN_ENTRY: string): Promise<string> =>
    runRecipe(t, "cloudflare/update.sh", zone.api, { ...variables, SKEIN_ENTRY });
  return { zone, run };
}

rigTest(
  "cloudflare recipe: a failover of 30 names is one batch between two listings",
  async (t) => {
    const { zone, run } = manyNames(t, 30);

    t.is(await run("192.0.2.2"), "");
    t.deepEqual(zone.calls, ["GET", "POST", "GET"]);
    t.is(zone.records.length, 30);
  },
);

rigTest(
  "cloudflare recipe: a large zone is read by pages, and deletions follow all additions",
  async (t) => {
    const { zone, run } = manyNames(t, 210);

    t.is(await run("192.0.2.2 192.0.2.3"), "");
    t.deepEqual(
      zone.batches.map(
        (changes) =>
          `${changes.length} ${[...new Set(changes.map((each) => each.split(" ")[0]))].join()}`,
      ),
      ["200 post", "10 post", "200 delete", "10 delete"],
    );
  },
);

rigTest(
  "cloudflare recipe: a refused name keeps its records, and the others are set",
  async (t) => {
    const { zone, run } = manyNames(t, 3);
    zone.isRefused = ({ name }) => name === "n1.shop.test";

    t.regex(
      await run("192.0.2.2 192.0.2.3"),
      /quota exceeded[^]*\nn1\S+ reads back as "192.0.2.1 192.0.2.2"[^\n]*\n$/,
    );
    t.deepEqual(
      zone.batches.flat().filter((each) => each.startsWith("delete")),
      ["delete n0.shop.test/192.0.2.1", "delete n2.shop.test/192.0.2.1"],
    );
  },
);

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
