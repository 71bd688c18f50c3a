import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { volumeAccess } from "../../../src/features/backups/node/restic/layout.ts";
import { Restic } from "../../../src/features/backups/node/restic/restic.ts";
import type { Destination } from "../../../src/model/backups/location.ts";
import { generateKey, isGeneratedKey } from "../../../src/security/backup/generated-key.ts";
import { S3_CREDENTIALS, serveS3, useRestic } from "../../e2e/rig/backup-programs.ts";
import { run } from "../../e2e/rig/shell.ts";
import { temporaryFolder } from "../../node/state-backup/support.ts";
import { testNeeding } from "../../support/requirements.ts";

const test = testNeeding("micromamba").serial;
const never = new AbortController().signal;
/** The least of restic's own calibration. */
const SLOW_N = 16_384;

interface Store extends Omit<Destination, "key"> {
  /** Holds the location's files. */
  readonly directory: string;
}

const STORES: Readonly<Record<string, (t: ExecutionContext) => Promise<Store>>> = {
  "a directory": async (t) => {
    const directory = join(temporaryFolder(t), "store");
    return { location: directory, credentials: "", directory };
  },
  S3: async (t) => {
    const folder = temporaryFolder(t);
    const server = await serveS3(folder);
    t.teardown(() => server.stop());
    const lines = Object.entries(S3_CREDENTIALS).map((each) => each.join("="));
    const directory = join(folder, "bucket/store");
    return { location: `${server.repository}/store`, credentials: lines.join("\n"), directory };
  },
};

function create(destination: Destination): Promise<void> {
  const access = volumeAccess(destination, "db");
  return new Restic({ ...access, password: destination.key }).create(never, access.password);
}

/** Returns scrypt's `N` by key file. */
function keysIn({ directory }: Store): Readonly<Record<string, number>> {
  const keys = join(directory, "volumes/db/keys");
  const costOf = (name: string): number =>
    (JSON.parse(readFileSync(join(keys, name), "utf8")) as { N: number }).N;
  return Object.fromEntries(readdirSync(keys).map((name) => [name, costOf(name)]));
}

for (const [name, open] of Object.entries(STORES))
  test(`a new repository in ${name}: a generated key opens it quickly, also in plain restic, and it is never overwritten`, async (t) => {
    t.timeout(240_000);
    const program = await useRestic();
    const [store, folder] = [await open(t), temporaryFolder(t)];
    const destination = { ...store, key: generateKey() };
    const access = volumeAccess(destination, "db");
    mkdirSync(join(folder, "data"));
    writeFileSync(join(folder, "data/rows"), "rows");

    await create(destination);
    const options = { timeMs: 1_700_000_000_000, tags: [], onProgress: () => undefined };
    await new Restic(access).save(folder, ["data"], options, never);

    const keys = keysIn(store);
    t.deepEqual(Object.values(keys), [1024, 1024]);
    await t.throwsAsync(create({ ...store, key: generateKey() }), { code: "permissionDenied" });
    t.deepEqual(keysIn(store), keys);
    t.deepEqual(readdirSync(join(store.directory, "volumes")), ["db"]);
    const env = { ...S3_CREDENTIALS, RESTIC_PASSWORD: destination.key };
    const restic = (...args: string[]): Promise<string> =>
      run([program, "--no-cache", "-r", access.url, ...args], { env });
    t.is(await restic("dump", "latest", "/data/rows"), "rows");
    t.regex(await restic("check", "--read-data"), /no errors were found/);
    const other = new Restic({ ...volumeAccess(destination, "other"), url: access.url });
    await t.throwsAsync(other.snapshots(never), { code: "permissionDenied" });
  });

test("a new repository: a passphrase that looks like a generated key keeps the slow derivation, also for the volume's password", async (t) => {
  t.timeout(240_000);
  await useRestic();
  const store = await STORES["a directory"]!(t);
  const key = createHash("sha256").update("password").digest("hex");
  t.false(isGeneratedKey(key));
  t.false(isGeneratedKey(generateKey().slice(1)));

  await create({ ...store, key });

  t.deepEqual(
    Object.values(keysIn(store)).map((cost) => cost >= SLOW_N),
    [true, true],
  );
});
