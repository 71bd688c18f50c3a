import { OperationalError } from "../../src/base/errors.ts";
import { makeConversion } from "../../src/model/generated/types.ts";
import { convertedName, MOVED_LINK } from "../../src/model/task/origins.ts";
import type { EngineOrigins } from "../../src/worker/engine/origins/engine-origins.ts";
import type { Copier } from "./copier.ts";
import type { Request, SimVolumes } from "./volumes.ts";

const COPY_MS = 2_000;

/** Converts between a simulated host's paths and volumes. A link is a path whose text is its target. */
export function simOrigins(volumes: SimVolumes, request: Request, copier: Copier): EngineOrigins {
  const { paths, sizes } = volumes;
  return {
    checkConvert: ({ name, path }, pathHasData, signal) =>
      request(signal, () => {
        const [volume, data] = [convertedName(name, false), paths.get(path)];
        const isLinked = data === MOVED_LINK + volume;
        if (volumes.get(volume)?.isSuperseded === false && (isLinked || !pathHasData))
          return makeConversion({ step: "done", volume });
        if (isLinked) throw new OperationalError("failedPrecondition", "its data has moved");
        const step = data === undefined ? "missing" : "possible";
        return makeConversion({ step, volume, totalBytes: volumes.measure(path, data ?? "") });
      }),
    async convert({ name, path, onProgress, signal }) {
      const [data = "", kept] = [paths.get(path), `${path}.original`];
      sizes.link(name, path);
      await copier.copy(sizes.of(name, data), signal, onProgress);
      await request(signal, () => volumes.remove(name), COPY_MS);
      await request(signal, () => volumes.create(name, true, data), COPY_MS);
      await request(signal, () => {
        volumes.setPath(kept, data);
        volumes.setPath(path, MOVED_LINK + name);
      });
      return kept;
    },
    checkPutBack: ({ name: volume, path }, signal) =>
      request(signal, () => {
        const data = paths.get(path) ?? MOVED_LINK;
        if (data.startsWith(MOVED_LINK)) return makeConversion({ step: "possible", volume });
        return makeConversion({
          step: "done",
          volume,
          hasDiverged: data !== volumes.get(volume)?.data,
        });
      }),
    putBack: ({ name, path, signal }) =>
      request(signal, () => volumes.setPath(path, volumes.get(name)!.data), COPY_MS),
    prepare: (task) => Promise.resolve(task),
  };
}
