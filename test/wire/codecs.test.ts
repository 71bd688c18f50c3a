import test from "ava";
import * as fc from "fast-check";
import protobuf from "protobufjs";
import { OperationalError } from "../../src/base/errors.ts";
import {
  RaftpbMessageType,
  TaskState,
  makeRaftpbEntry,
  makeRaftpbMessage,
  makeResourceRequirements,
  makeResources,
  makeRestartPolicy,
  makeServiceSpec,
  makeTask,
  makeTaskStatus,
} from "../../src/model/generated/types.ts";
import type { Codec } from "../../src/system/rpc.ts";
import * as codecs from "../../src/wire/generated/codecs.ts";
import { fieldName, isIdField, isRequiredField, typeName } from "../../tools/protos/names.ts";
import { loadSchema, type Field, type Message } from "../../tools/protos/schema.ts";
import { withoutHanging } from "../support/deadline.ts";
import { nearlyBytes } from "../support/mutations.ts";
import { holds, unlessRejected } from "../support/properties.ts";

const schema = loadSchema("proto");
const messages = new Map(
  schema.flatMap((definition) =>
    definition.kind === "message" ? [[definition.name, definition]] : [],
  ),
);
const enums = new Map(
  schema.flatMap((definition) =>
    definition.kind === "enum" ? [[definition.name, definition]] : [],
  ),
);

function codecOf(name: string): Codec<unknown> {
  return (codecs as unknown as Record<string, Codec<unknown>>)[`${typeName(name)}Codec`]!;
}

/** Generates messages from the schema, with limited nesting depth. */
function anyMessage(message: Message, depth = 0): fc.Arbitrary<Record<string, unknown>> {
  const arbitraries = new Map<string, fc.Arbitrary<unknown>>();
  const oneofs = new Map<string, Field[]>();
  for (const field of message.fields) {
    if (field.oneof === undefined)
      arbitraries.set(fieldName(field), anyField(message.name, field, depth));
    else oneofs.set(field.oneof, [...(oneofs.get(field.oneof) ?? []), field]);
  }
  const plain = fc.record(Object.fromEntries(arbitraries));
  const members = [...oneofs.values()].map((fields) =>
    fc.constantFrom(...fields).chain((member) =>
      anySingle(message.name, member, depth).map((value) => ({
        ...Object.fromEntries(fields.map((field) => [fieldName(field), undefined])),
        [fieldName(member)]: value,
      })),
    ),
  );
  return fc.tuple(plain, ...members).map((parts) => Object.assign({}, ...parts) as never);
}

function anyField(message: string, field: Field, depth: number): fc.Arbitrary<unknown> {
  const absent = isRequiredField(message, field)
    ? codecOf(field.type).decode(new Uint8Array())
    : undefined;
  if (depth > 2 && field.typeKind === "message") {
    return fc.constant(field.mapKey !== undefined ? {} : field.repeated ? [] : absent);
  }
  const single = anySingle(message, field, depth);
  if (field.mapKey !== undefined) {
    return fc.dictionary(fc.string({ maxLength: 4 }), single, {
      maxKeys: 3,
      noNullPrototype: true,
    });
  }
  if (field.repeated) return fc.array(single, { maxLength: 3 });
  return field.typeKind === "message" ? fc.option(single, { nil: absent }) : single;
}

function anySingle(message: string, field: Field, depth: number): fc.Arbitrary<unknown> {
  if (field.type === "google.protobuf.Int64Value") return fc.maxSafeInteger();
  if (field.type === "google.protobuf.BoolValue") return fc.boolean();
  if (field.typeKind === "message") return anyMessage(messages.get(field.type)!, depth + 1);
  if (field.typeKind === "enum")
    return fc.constantFrom(...Object.values(enums.get(field.type)!.values));
  if (isIdField(message, field)) return fc.bigInt({ min: 0n, max: 2n ** 53n - 1n });
  switch (field.type) {
    case "string":
      return fc.string({ unit: "binary", maxLength: 8 });
    case "bytes":
      return fc.uint8Array({ maxLength: 8 });
    case "bool":
      return fc.boolean();
    case "int32":
      return fc.integer();
    case "uint32":
      return fc.nat();
    case "uint64":
      return fc.nat({ max: Number.MAX_SAFE_INTEGER });
    case "int64":
      return fc.maxSafeInteger();
    default:
      return fc.float({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0);
  }
}

const reflection = new protobuf.Root();
reflection.resolvePath = (_origin, target) =>
  target.startsWith("google/")
    ? `node_modules/protobufjs/${target}`
    : `proto/${target.split("/").at(-1)}`;
reflection.loadSync(
  ["raft.proto", "snapshot.proto", "dispatcher.proto", "control.proto", "ca.proto"],
  {
    keepCase: true,
  },
);

/** Generates pairs of a type name and a message of that type. */
function anyOf(names: readonly string[]): fc.Arbitrary<readonly [name: string, value: unknown]> {
  const values = names.map((name) =>
    anyMessage(messages.get(name)!).map((value) => [name, value] as const),
  );
  return fc.oneof(...values);
}

test("codecs: every message survives a round trip through bytes", async (t) => {
  await holds(
    t,
    fc.property(anyOf([...messages.keys()]), ([name, value]) => {
      const codec = codecOf(name);
      t.deepEqual(codec.decode(codec.encode(value)), value, name);
    }),
    6 * messages.size,
  );
});

test("codecs: interoperate with the reflection codecs of protobufjs", async (t) => {
  const names = ["Task", "Service", "Node", "Cluster", "SessionMessage", "AssignmentsMessage"];
  await holds(
    t,
    fc.property(anyOf(names.map((name) => `docker.swarmkit.v1.${name}`)), ([name, value]) => {
      const codec = codecOf(name);
      const type = reflection.lookupType(name);
      const bytes = codec.encode(value);
      const rewritten = type.encode(type.decode(bytes)).finish();
      t.deepEqual(codec.decode(rewritten), codec.decode(bytes), name);
    }),
    120,
  );
});

test("codecs: corrupt input is rejected or decodes to a value that round-trips", async (t) => {
  const bytes = anyOf([...messages.keys()]).chain(([name, value]) =>
    nearlyBytes(fc.constant(codecOf(name).encode(value))).map(
      (damaged) => [name, damaged] as const,
    ),
  );
  await holds(
    t,
    fc.property(bytes, ([name, damaged]) => {
      const codec = codecOf(name);
      const value = unlessRejected(() => codec.decode(damaged));
      if (value === undefined) return;
      t.deepEqual(codec.decode(codec.encode(value)), value, name);
    }),
    2_000,
  );
});

test("codecs: an object without its required fields decodes with empty ones, and encodes as before", (t) => {
  const bytes = Buffer.from([0x0a, 1, 0x74]);
  const task = codecs.TaskCodec.decode(bytes);
  t.like(task, {
    id: "t",
    meta: { version: { index: 0 } },
    status: { state: TaskState.NEW },
    serviceAnnotations: { name: "" },
  });
  t.deepEqual(task.spec.networks, []);
  t.deepEqual(Buffer.from(codecs.TaskCodec.encode(task)), bytes);
});

test("codecs: fields that a newer peer sent survive a round trip", (t) => {
  const bytes = codecs.TaskCodec.encode(makeTask({ id: "t", slot: 3 }));
  const newer = Buffer.concat([
    bytes,
    Buffer.from([0xc2, 0x3e, 2, 7, 7]),
    Buffer.from([0xc8, 0x3e, 5]),
  ]);

  const task = codecs.TaskCodec.decode(newer);
  const reencoded = codecs.TaskCodec.encode({ ...task, slot: 4 });

  t.is(task.slot, 3);
  t.deepEqual([...reencoded.slice(-8)], [0xc2, 0x3e, 2, 7, 7, 0xc8, 0x3e, 5]);
});

test("codecs: 4 MiB of unknown fields decode quickly and are preserved", (t) => {
  const field = [0xc0, 0x3e, 1];
  const bytes = Buffer.from(Array.from({ length: 4 << 20 }, (_, at) => field[at % 3]!)).subarray(
    0,
    3 * Math.floor((4 << 20) / 3),
  );

  // Quadratic copying would move 3 TB.
  const reencoded = withoutHanging(() => codecs.TaskCodec.encode(codecs.TaskCodec.decode(bytes)));

  t.true(bytes.equals(reencoded));
});

test("codecs: raft scalars are written even when zero, as Go peers do", (t) => {
  const entry = codecs.RaftpbEntryCodec.encode(makeRaftpbEntry());

  t.deepEqual([...entry], [0x10, 0, 0x18, 0, 0x08, 0]);
});

test("codecs: a 64-bit Raft id keeps its precision", (t) => {
  const to = 0xffff_ffff_ffff_fff1n;
  const message = makeRaftpbMessage({ type: RaftpbMessageType.MsgApp, to, from: 9n });

  const decoded = codecs.RaftpbMessageCodec.decode(codecs.RaftpbMessageCodec.encode(message));

  t.is(decoded.to, to);
  t.is(decoded.from, 9n);
});

test("codecs: the last member of a oneof wins", (t) => {
  const both = Buffer.concat([
    codecs.ServiceSpecCodec.encode(makeServiceSpec({ replicated: { replicas: 2 } })),
    codecs.ServiceSpecCodec.encode(makeServiceSpec({ global: {} })),
  ]);

  const spec = codecs.ServiceSpecCodec.decode(both);

  t.is(spec.replicated, undefined);
  t.deepEqual(spec.global, {});
});

test("codecs: errors for malformed, truncated or deeply nested input name the message type", (t) => {
  const assertRejected = (bytes: Uint8Array): void => {
    const error = t.throws(() => codecs.RaftpbMessageCodec.decode(bytes), {
      instanceOf: OperationalError,
    });
    t.is(error.code, "invalidArgument");
    t.regex(error.message, /^Malformed RaftpbMessage message: /);
  };
  const task = codecs.TaskCodec.encode(
    makeTask({ id: "x".repeat(40), status: makeTaskStatus({ state: TaskState.RUNNING }) }),
  );
  let deep = codecs.RaftpbMessageCodec.encode(makeRaftpbMessage());
  for (let level = 0; level < 40; level++) {
    const writer = protobuf.Writer.create();
    deep = writer
      .uint32(14 * 8 + 2)
      .bytes(deep)
      .finish();
  }

  assertRejected(Buffer.from("hello, this is no protobuf"));
  assertRejected(Buffer.from([0x3a, 0xff, 0xff, 0xff, 0xff, 0x0f]));
  assertRejected(deep);
  for (let cut = 1; cut < task.length; cut += 7) {
    t.notThrows(() => {
      try {
        codecs.TaskCodec.decode(task.subarray(0, cut));
      } catch (error) {
        if (!(error instanceof OperationalError)) throw error;
      }
    });
  }
});

test("codecs: spec integers keep 64 bits, and internal counters above 2^53 are rejected", (t) => {
  const resources = makeResources({ nanoCpus: 2n ** 63n - 1n, memoryBytes: -(2n ** 63n) });
  t.deepEqual(codecs.ResourcesCodec.decode(codecs.ResourcesCodec.encode(resources)), resources);
  const restart = codecs.RestartPolicyCodec;
  const sent = restart.encode(makeRestartPolicy({ maxAttempts: 2n ** 64n - 1n }));
  t.is(restart.decode(sent).maxAttempts, 2n ** 64n - 1n);
  const requirements = codecs.ResourceRequirementsCodec;
  const swap = requirements.encode(makeResourceRequirements({ swapBytes: 2n ** 60n }));
  t.is(requirements.decode(swap).swapBytes, 2n ** 60n);

  const index = protobuf.Writer.create()
    .uint32(8)
    .uint64({ low: 1, high: 0x200000, unsigned: true })
    .finish();
  t.throws(() => codecs.VersionCodec.decode(index), { message: /beyond 2\^53/ });
  t.throws(() => codecs.VersionCodec.encode({ index: 2 ** 53 }), { message: /below 2\^53/ });
});

test("codecs: encoding is unaffected by earlier calls, including failed ones", (t) => {
  const first = codecs.TaskCodec.encode(makeTask({ id: "a" }));
  t.throws(() => codecs.TaskCodec.encode(makeTask({ id: "b", specVersion: { index: 0.5 } })));
  const second = codecs.TaskCodec.encode(makeTask({ id: "c" }));

  t.deepEqual([...first, ...second], [10, 1, 97, 10, 1, 99]);
});
