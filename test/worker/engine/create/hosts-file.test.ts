import { appendFile, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import {
  makeNetwork,
  makeNetworkAttachment,
  makeNetworkSpec,
  makeTask,
} from "../../../../src/model/generated/types.ts";
import { hiddenAddresses, watchHosts } from "../../../../src/worker/engine/create/hosts-file.ts";

test("hiddenAddresses: hides the ingress address only if the task has another network", (t) => {
  const [ingress, back] = [true, false].map((isIngress, at) =>
    makeNetworkAttachment({
      network: makeNetwork({ spec: makeNetworkSpec({ ingress: isIngress }) }),
      addresses: [`10.0.${at}.6/24`],
    }),
  );
  t.deepEqual(hiddenAddresses(makeTask({ networks: [back!, ingress!] })), ["10.0.0.6"]);
  t.deepEqual(hiddenAddresses(makeTask({ networks: [ingress!] })), []);
});

test("watchHosts: comments out an entry as soon as it is written, and keeps the others", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "hosts-"));
  t.teardown(() => rm(directory, { recursive: true }));
  const path = join(directory, "hosts");
  t.teardown(watchHosts(directory, ["10.0.0.6"], (error) => t.fail(String(error))));
  await appendFile(path, "10.0.0.60\tdb\n10.0.0.6\tweb\n");
  await appendFile(path, "10.0.1.6\tweb\n");
  while (!(await readFile(path, "utf8")).includes("#"));
  t.is(await readFile(path, "utf8"), "10.0.0.60\tdb\n#       \tweb\n10.0.1.6\tweb\n");
});
