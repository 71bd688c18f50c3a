import { readFileSync } from "node:fs";
import test from "ava";
import { readRecipe } from "../../src/commands/entry/deploy-recipe.ts";
import { chooseRecipe, entryProjectName } from "../../src/commands/entry/providers.ts";
import { recipeFile } from "../../src/features/hosts/cli/package/installation.ts";
import { inProcessCli, skein } from "../cli/run-in-process.ts";

test("entry enable: bad input is refused before any request", async (t) => {
  const cloudflare = "cloudflare --zone shop.test --credentials-file";
  for (const [line, message] of [
    ["route53", /PROVIDER must be "cloudflare"/],
    ["nsupdate --zone shop.test", /needs --server, --credentials-file/],
    ["nsupdate --server a;b", /expected HOST/],
    ["cloudflare --zone www", /needs a domain/],
    [`${cloudflare} token --ttl 30`, /--ttl must be from 60/],
    [`${cloudflare} token --server ns`, /does not take --server/],
    [`${cloudflare} /env`, /only the token/],
    ["nsupdate --zone shop.test --server ns --credentials-file /env", /whole key statement/],
    [`${cloudflare} missing`, /cannot read the file/],
    [`${cloudflare} -`, /must have 1 to/],
  ] as const) {
    const { code, stderr } = await skein(["entry", "enable", ...line.split(" ")], {
      input: "\r\n",
      files: { "/env": "TOKEN=abc" },
    });
    t.not(code, 0);
    t.regex(stderr, message);
  }
});

test("entry enable: a paused cluster takes no visitors", async (t) => {
  const routes = {
    "GET /skein/entry": { json: { Addresses: ["203.0.113.1"], Pause: "it is a copy" } },
  };
  const { stderr } = await skein("entry enable keepalived --address 10.0.0.9".split(" "), {
    routes,
  });
  t.regex(stderr, /paused: it is a copy/);
});

test("entry enable: similar and long zones get short projects of their own", (t) => {
  const projects = ["a-b.test", "a.b.test", `${"a".repeat(60)}.one`, `${"a".repeat(60)}.two`].map(
    entryProjectName,
  );
  t.is(new Set(projects).size, 4);
  t.true(projects.every((name) => name.length <= 36));
});

test("entry enable: the flags give each recipe with a token all that its file needs", async (t) => {
  for (const [provider, flags] of [
    ["cloudflare", { zone: "shop.test" }],
    ["hetzner", { floatingIp: "7" }],
  ] as const) {
    const recipe = chooseRecipe(provider, { ...flags, credentialsFile: "token" });
    const path = recipeFile(provider);
    const cli = inProcessCli({ files: { [path]: readFileSync(path, "utf8") } });
    const { model } = await readRecipe(cli, recipe, {}, "token");
    t.deepEqual(
      [[...model.services.keys()], [...model.secrets.keys()], cli.stderr.text],
      [[recipe.service], ["token"], ""],
    );
  }
});
