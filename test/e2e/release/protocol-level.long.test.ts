import { createReadStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test from "ava";
import { recordFeaturesInUse } from "../../../src/manager/replicated-store/features-in-use.ts";
import { sinceLevel } from "../../../src/model/node/features.ts";
import { readBackup } from "../../../src/node/state-backup/read-backup.ts";
import { SALT_BYTES, sealRecords } from "../../../src/security/backup/records.ts";
import { testStore } from "../../manager/support/test-store.ts";
import { address, start, untilResponse } from "../../node/skeind.ts";
import { passphrase, temporaryFolder } from "../../node/state-backup/support.ts";
import { attempt } from "../rig/shell.ts";
import { releasedClone } from "./builds.ts";

test("protocol level: fc10e2b0 refuses a state that uses level 1, and names the release", async (t) => {
  const [folder, bin] = [temporaryFolder(t), join(await releasedClone("fc10e2b0"), "build/bin")];
  const [file, key] = [join(folder, "backup"), join(folder, "key")];
  const { manifest, cluster } = await readBackup(
    createReadStream("test/fixtures/state/second-release.backup"),
    passphrase,
  );
  const { store } = testStore();
  await store.update((tx) => {
    tx.create("cluster", cluster);
    recordFeaturesInUse(tx, [sinceLevel(1, "examples")]);
  });
  const records = [
    Buffer.from(JSON.stringify(manifest)),
    ...store.snapshot({ members: [], removed: [] }),
  ];
  await writeFile(file, sealRecords(records, passphrase, new Uint8Array(SALT_BYTES)));
  await writeFile(key, passphrase);
  const daemon = start(t, join(folder, "state"), "", [], join(bin, "skeind.js"));
  await untilResponse(daemon, "/_ping", ({ status }) => status === 200);

  const { stderr } = await attempt([
    ...[process.execPath, join(bin, "skein.js"), "-H", `unix://${daemon.socket}`, "restore"],
    ...["--key-file", key, "--listen-addr", address, "--advertise-addr", address, file],
  ]);

  t.regex(stderr, /newer release \(protocol level 1 of skeind 0\.5\.0\): upgrade skeind/);
  await t.notThrowsAsync(readBackup(createReadStream(file), passphrase));
});
