import { makeDriver, type Driver } from "../../model/generated/types.ts";
import { named, omitEmpty, record, type JsonCodec } from "./codec/json-codec.ts";
import { text, textMap } from "./codec/values.ts";

export const driver: JsonCodec<Driver> = named(
  "Driver",
  record(makeDriver, {
    name: omitEmpty("Name", text),
    options: omitEmpty("Options", textMap),
  }),
);
