import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pack } from "tar-stream";
import { unpack } from "../../../../src/worker/engine/volumes/archives.ts";
import { temporaryFolder } from "../../../node/state-backup/support.ts";
import { testNeeding } from "../../../support/requirements.ts";

testNeeding("root")("volume archive: the attributes of macOS are left out", async (t) => {
  const [folder, archive] = [temporaryFolder(t), pack()];
  const pax = {
    "LIBARCHIVE.xattr.com.apple.provenance": "YWJj",
    "SCHILY.xattr.com.apple.provenance": "abc",
  };
  const header = { name: "index.html", pax };
  archive.entry(header, "hello");
  archive.finalize();

  await unpack(folder, archive as AsyncIterable<Buffer>, new AbortController().signal);

  t.is(readFileSync(join(folder, "index.html"), "utf8"), "hello");
});
