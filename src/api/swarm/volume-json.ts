import {
  makeVolumeCopy,
  makeVolumeSummary,
  type VolumeCopy,
  type VolumeSummary,
} from "../../model/generated/types.ts";
import { always, named, record, type JsonCodec } from "../json/codec/json-codec.ts";
import { listOf, text } from "../json/codec/values.ts";

const volumeCopy = record<VolumeCopy>(makeVolumeCopy, {
  nodeId: always("NodeID", text),
  hostname: always("Hostname", text),
  role: always("Role", text),
});

export const volumeSummary: JsonCodec<VolumeSummary> = named(
  "VolumeSummary",
  record<VolumeSummary>(makeVolumeSummary, {
    name: always("Name", text),
    copies: always("Copies", listOf(volumeCopy)),
    services: always("Services", listOf(text)),
    problem: always("Problem", text),
  }),
);
