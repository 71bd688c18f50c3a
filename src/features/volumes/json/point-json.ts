import { epochTime } from "../../../api/json/backups-json.ts";
import { HIDDEN, always, named, omitEmpty, record } from "../../../api/json/codec/json-codec.ts";
import { count, listOf, text } from "../../../api/json/codec/values.ts";
import { makePoint } from "../../../model/generated/types.ts";

export const volumePoint = named(
  "VolumePoint",
  record(makePoint, {
    id: always("ID", text),
    takenMs: always("TakenAt", epochTime),
    release: omitEmpty("BeforeRelease", count),
    nodeIds: always("NodeIDs", listOf(text)),
    formerNodeIds: omitEmpty("FormerNodeIDs", listOf(text)),
    isGood: HIDDEN,
    isEarly: HIDDEN,
    isDelegated: HIDDEN,
    continuesSeries: HIDDEN,
    names: HIDDEN,
    keepMs: HIDDEN,
    dataBytes: HIDDEN,
  }),
);
