import { join } from "node:path";
import test from "ava";
import { BuildCache } from "../../../src/node/disks/build-cache.ts";
import { isOlder, splitVersion } from "../../../src/rpc/engine-api/version.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { DockerHttp } from "../../../src/worker/engine/docker/docker-http.ts";
import { StandInEngine } from "../../api/support/stand-in-engine.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { temporaryFolder } from "../state-backup/support.ts";

for (const [newest, asked] of [
  ["1.41", "1.41"],
  ["1.57", "1.51"],
] as const) {
  test(`BuildCache: an engine with API ${newest} lists its cache as ${asked}, and frees it`, async (t) => {
    await using engine = await StandInEngine.open(newest);
    const records = [{ ID: "own", CreatedAt: new Date().toISOString() }];
    // Source: the Engine API's changelog for 1.53.
    engine.handler = ({ url = "" }, response) => {
      const hasList = isOlder(splitVersion(url).version ?? newest, "1.53");
      response.end(JSON.stringify(hasList ? { BuildCache: records } : {}));
    };
    const http = new DockerHttp({ socketPath: engine.socket, clock: realClock });
    t.teardown(() => http.close());
    const deps = { clock: realClock, log: SILENT_LOG, http, isShortOfSpace: async () => true };
    const cache = new BuildCache(deps, join(temporaryFolder(t), "builds.json"));
    await cache.record(3_600_000);

    await cache.freeIfShort(new AbortController().signal);

    const [listing, prune] = engine.requests.map(({ url = "" }) => decodeURIComponent(url));
    t.is(listing, `/v${asked}/system/df?type=build-cache`);
    t.regex(prune ?? "", /\/build\/prune\?.*\(own\)/);
  });
}
