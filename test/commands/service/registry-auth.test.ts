import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import type { Routes } from "../../cli/recorded-daemon.ts";
import { skein, type Outcome } from "../../cli/run-in-process.ts";

const CREATED: Routes = { "POST /services/create": { json: { ID: "new" }, status: 201 } };
const CREATE = ["service", "create", "-d"];

test("service create: --with-registry-auth sends the credentials from config.json", async (t) => {
  const auth = Buffer.from("me:pass:word").toString("base64");
  const line = [...CREATE, "--with-registry-auth", "--no-resolve-image", "reg.example:5000/app"];
  const { code, daemon } = await skein(line, {
    routes: CREATED,
    env: { HOME: "/home/me" },
    files: {
      "/home/me/.docker/config.json": JSON.stringify({ auths: { "reg.example:5000": { auth } } }),
    },
  });

  t.is(code, 0);
  t.deepEqual(
    JSON.parse(Buffer.from(daemon.requests.at(-1)?.registryAuth ?? "", "base64url").toString()),
    {
      username: "me",
      password: "pass:word",
      serveraddress: "reg.example:5000",
    },
  );
});

/** Decodes the X-Registry-Auth header of the last request, if present. */
function sentCredentials({ daemon }: Outcome): unknown {
  const header = daemon.requests.at(-1)?.registryAuth;
  return header && JSON.parse(Buffer.from(header, "base64url").toString());
}

/** Runs `service create --with-registry-auth` with `config` as config.json. */
function createWithAuth(
  image: string,
  config: unknown,
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  return skein([...CREATE, "--with-registry-auth", "--no-resolve-image", image], {
    routes: CREATED,
    env: { HOME: "/home/me", ...env },
    files: { "/home/me/.docker/config.json": JSON.stringify(config) },
  });
}

const AUTH = Buffer.from("me:pass").toString("base64");
const ME = { username: "me", password: "pass" };
const HUB = "https://index.docker.io/v1/";

const STORED_FORMS: readonly (readonly [
  form: string,
  image: string,
  auths: Readonly<Record<string, unknown>>,
  sent: unknown,
])[] = [
  [
    "a key that is a URL",
    "reg.example/app",
    { "https://reg.example": { auth: AUTH } },
    { ...ME, serveraddress: "reg.example" },
  ],
  [
    "a key that is a URL with a path",
    "reg.example:5000/app",
    { "http://reg.example:5000/v2/": { auth: AUTH } },
    { ...ME, serveraddress: "reg.example:5000" },
  ],
  [
    "an empty entry beside a full one",
    "reg.example/app",
    { "reg.example": {}, "https://reg.example": { auth: AUTH } },
    { ...ME, serveraddress: "reg.example" },
  ],
  ["Docker Hub by its host", "app", { "docker.io": { auth: AUTH } }, { ...ME, serveraddress: HUB }],
  ["separate username and password fields", "me/app", { [HUB]: ME }, { ...ME, serveraddress: HUB }],
  [
    "an identity token",
    "reg.example/app",
    { "reg.example": { identitytoken: "t" } },
    { identitytoken: "t", serveraddress: "reg.example" },
  ],
  [
    "credentials for a different registry",
    "reg.example/app",
    { "reg.example.org": { auth: AUTH } },
    undefined,
  ],
];

for (const [form, image, auths, sent] of STORED_FORMS) {
  test(`service create: --with-registry-auth handles ${form}`, async (t) => {
    t.deepEqual(sentCredentials(await createWithAuth(image, { auths })), sent);
    const DOCKER_AUTH_CONFIG = JSON.stringify({ auths });
    t.deepEqual(sentCredentials(await createWithAuth(image, {}, { DOCKER_AUTH_CONFIG })), sent);
  });
}

/** Puts fake `docker-credential-NAME` programs on PATH, each with credentials for one registry. */
async function withHelpers(
  helpers: Readonly<Record<string, readonly [registry: string, answer: object]>>,
  body: (env: { readonly PATH: string }) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "skein-helpers-"));
  try {
    for (const [name, [registry, answer]] of Object.entries(helpers)) {
      const script = `#!/bin/sh
if [ "$1 $(cat)" = "get ${registry}" ]; then echo '${JSON.stringify(answer)}'; exit; fi
echo "credentials not found in native keychain"; exit 1
`;
      await writeFile(join(folder, `docker-credential-${name}`), script, { mode: 0o755 });
    }
    // With an unreadable folder on the user's PATH, a missing helper would yield EACCES.
    await body({ PATH: `${folder}:/usr/bin:/bin` });
  } finally {
    await rm(folder, { recursive: true });
  }
}

test("service create: --with-registry-auth uses credential helpers", async (t) => {
  const store = ["https://old.example", { Username: "me", Secret: "pass" }] as const;
  const cloud = ["reg.example", { Username: "<token>", Secret: "t" }] as const;
  await withHelpers({ store, cloud }, async (env) => {
    const config = {
      auths: { "https://old.example": {}, "new.example": { auth: AUTH } },
      credsStore: "store",
      credHelpers: { "reg.example": "cloud", "gone.example": "gone" },
    };
    const sent = async (image: string): Promise<unknown> =>
      sentCredentials(await createWithAuth(image, config, env));

    t.deepEqual(await sent("reg.example/app"), {
      identitytoken: "t",
      serveraddress: "reg.example",
    });
    t.deepEqual(await sent("old.example/app"), { ...ME, serveraddress: "old.example" });
    t.deepEqual(await sent("new.example/app"), { ...ME, serveraddress: "new.example" });
    t.is(await sent("app"), undefined);
    const inCi = { ...env, DOCKER_AUTH_CONFIG: JSON.stringify(config) };
    t.like(sentCredentials(await createWithAuth("reg.example/app", {}, inCi)), {
      identitytoken: "t",
    });
    const { code, stderr } = await createWithAuth("gone.example/app", config, env);
    t.is(code, 1);
    t.regex(stderr, /credentials of gone\.example: docker-credential-gone cannot be run: .*ENOENT/);
  });
});
