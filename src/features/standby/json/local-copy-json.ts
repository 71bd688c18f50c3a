import { epochTime } from "../../../api/json/backups-json.ts";
import { always, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import { count, listOf, text } from "../../../api/json/codec/values.ts";
import {
  NO_COPY,
  NO_RELEASE,
  type LocalCopy,
  type Release,
} from "../../../model/task/local-copy.ts";

export const localCopy = record(
  (fields?: Partial<LocalCopy>): LocalCopy => ({ ...NO_COPY, ...fields }),
  {
    poolId: always("ID", text),
    path: always("Path", text),
    clusterId: always("ClusterID", text),
    role: always("Role", text),
    volumes: always("Volumes", listOf(text)),
    bound: always("EngineVolumes", listOf(text)),
    copiedMs: omitEmpty("CopiedAt", epochTime),
    problem: always("Problem", text),
  },
);

export const release = record(
  (fields?: Partial<Release>): Release => ({ ...NO_RELEASE, ...fields }),
  {
    volume: always("Volume", text),
    doneBytes: always("Copied", count),
    totalBytes: always("Total", count),
    released: always("Released", listOf(text)),
    notes: omitEmpty("Notes", listOf(text)),
    problems: always("Problems", listOf(text)),
  },
);
