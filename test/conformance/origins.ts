import { must } from "../../src/base/assert.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { STAGING_PREFIX } from "../../src/model/task/named-volumes.ts";
import { convertedName, MOVED_LINK } from "../../src/model/task/origins.ts";
import { replacedName } from "../../src/model/task/replaced-name.ts";
import { copiesIn, signal, SIZE_BYTES, type DataCheck, type DataHost } from "./data-fixture.ts";
import { engineTask } from "./engine-fixture.ts";

const DIRECTORY = "shop_data-0123abcd";
const VOLUME = convertedName(DIRECTORY, false);
const STAGING = `${STAGING_PREFIX}12345678`;

function callsOf({ volumes, path }: DataHost, onProgress = (_bytes: number): void => undefined) {
  const origins = must(volumes.origins, "origins");
  const call = { name: VOLUME, path, staging: STAGING, onProgress, signal };
  const labels = { [LABELS.origins.key]: JSON.stringify({ [VOLUME]: path }) };
  const cleanUp = () => volumes.discardStaging(new Set(), signal);
  return {
    checkConvert: (pathHasData: boolean) =>
      origins.checkConvert({ name: DIRECTORY, path }, pathHasData, signal),
    convert: () => origins.convert(call).finally(cleanUp),
    checkPutBack: () => origins.checkPutBack(call, signal),
    putBack: () => origins.putBack({ ...call, staging: `${STAGING_PREFIX}back` }).finally(cleanUp),
    prepare: () => origins.prepare(engineTask({ labels }), signal),
  };
}

export function conversionChecks(check: DataCheck): void {
  check("origins: a conversion keeps the original and an earlier volume", async (t, a) => {
    let copiedBytes = 0;
    const { checkConvert, convert } = callsOf(a, (bytes) => void (copiedBytes = bytes));
    await a.write(a.path, "rows");
    await a.fill(a.path, SIZE_BYTES);
    await a.write(VOLUME, "earlier");
    t.like(await checkConvert(false), { step: "done" });
    await a.volumes.mark(VOLUME, true, signal);
    const { totalBytes } = await checkConvert(false);

    const kept = await convert();

    t.is(kept, `${a.path}.original-12345678`);
    t.deepEqual(
      [await a.read(VOLUME), await a.read(kept), await a.read(a.path)],
      ["rows", "rows", MOVED_LINK + VOLUME],
    );
    t.is(await a.read(replacedName(VOLUME, STAGING)), "earlier");
    const { bytes } = await a.volumes.measure(VOLUME, signal);
    t.deepEqual([totalBytes, copiedBytes, bytes].map(copiesIn), [1, 1, 1]);
    t.like(await checkConvert(true), { step: "done", volume: VOLUME });
  });

  check("origins: the original is among the old files until it is removed", async (t, a) => {
    const { oldFiles } = a.volumes.origins!;
    await a.write(a.path, "rows");
    const path = await callsOf(a).convert();
    t.deepEqual(await oldFiles.list([], signal), [{ name: VOLUME, path }]);

    await oldFiles.remove(path, signal);

    t.deepEqual(await oldFiles.list([], signal), []);
    t.is(await a.read(VOLUME), "rows");
  });

  check("origins: a missing path has no original, and a link needs its volume", async (t, a) => {
    const { checkConvert, convert } = callsOf(a);
    t.like(await checkConvert(true), { step: "missing", volume: VOLUME });
    t.is(await convert(), "");

    await a.volumes.remove(VOLUME, signal);
    await t.throwsAsync(checkConvert(true), { message: /its data has moved to volume/ });
  });
}

export function putBackChecks(check: DataCheck): void {
  check("origins: a write to either copy after a return is noticed", async (t, a) => {
    const { checkConvert, convert, checkPutBack, putBack, prepare } = callsOf(a);
    await convert();
    await a.write(VOLUME, "rows");
    t.like(await checkPutBack(), { step: "possible" });
    await putBack();
    t.deepEqual([await a.read(a.path), await a.read(VOLUME)], ["rows", "rows"]);
    t.like(await checkPutBack(), { step: "done", hasDiverged: false });
    t.like(await checkConvert(false), { step: "possible" });

    await a.write(a.path, "newer rows");
    t.like(await checkPutBack(), { step: "done", hasDiverged: true });
    await t.throwsAsync(prepare(), { message: /has changed since volume/ });
    await a.write(VOLUME, "other rows");
    await t.throwsAsync(checkPutBack(), { message: /has changed since it was copied/ });
  });

  check("origins: a task on a returned volume turns the path into a link", async (t, a) => {
    const { putBack, prepare } = callsOf(a);
    await a.write(VOLUME, "rows");
    await putBack();

    await prepare();

    t.is(await a.read(a.path), MOVED_LINK + VOLUME);
  });

  check("origins: a return does not overwrite other files", async (t, a) => {
    const { checkPutBack, putBack } = callsOf(a);
    await a.write(VOLUME, "rows");
    await a.write(a.path, "other");

    await t.throwsAsync(checkPutBack(), { message: /has other files there/ });
    await t.throwsAsync(putBack(), { message: /has other files there/ });
    t.is(await a.read(a.path), "other");
  });
}
