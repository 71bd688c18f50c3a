import test from "ava";
import { unreachable } from "../../src/base/assert.ts";
import { poolOrder } from "../../src/features/standby/manager/standby-call.ts";
import { type Cutover, makeCutover, makeVolumeOrder } from "../../src/model/generated/types.ts";
import type { Codec } from "../../src/system/rpc.ts";
import * as codecs from "../../src/wire/generated/codecs.ts";
import { LISTED_FIELDS, fieldName, listedType, typeName } from "../../tools/protos/names.ts";
import { loadSchema } from "../../tools/protos/schema.ts";

const listed = loadSchema("proto")
  .filter((definition) => definition.kind === "message")
  .flatMap(({ name, fields }) =>
    fields.flatMap((field) => (listedType(name, field) ? { message: typeName(name), field } : [])),
  );

test("listed fields: each row names a string field of proto/", (t) => {
  const strings = listed.filter(({ field }) => field.type === "string");

  t.deepEqual(
    strings.map(({ message, field }) => `${message}.${field.name}`).sort(),
    [...Object.keys(LISTED_FIELDS), "VolumeOrder.action"].sort(),
  );
});

test("listed fields: a newer peer's value is decoded, and encoded to the same bytes", (t) => {
  for (const { message, field } of listed) {
    const codec = (codecs as unknown as Record<string, Codec<object>>)[`${message}Codec`]!;
    const value = { [fieldName(field)]: field.repeated ? ["newer"] : "newer" };
    const bytes = codec.encode({ ...codec.decode(new Uint8Array()), ...value });

    t.like(codec.decode(bytes), value, message);
    t.deepEqual(codec.encode(codec.decode(bytes)), bytes, message);
  }
});

// Never called: `npm run types` fails if one of the marked lines compiles.
export function misspellings({ phase }: Cutover): unknown {
  // @ts-expect-error A misspelt order.
  makeVolumeOrder({ action: "remvoe" });
  // @ts-expect-error The name lacks its prefix.
  poolOrder("rewind", {});
  // @ts-expect-error A misspelt phase.
  makeCutover({ phase: "stoping" });
  // @ts-expect-error A comparison with a misspelt phase.
  if (phase === "stoping") return;
  if (phase === "" || phase === "preparing" || phase === "stopping") return;
  if (phase === "moving" || phase === "starting" || phase === "done") return;
  // @ts-expect-error A newer peer may send another phase.
  return unreachable(phase);
}
