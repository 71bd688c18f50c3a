import test from "ava";
import {
  MAX_PINS,
  canonicalImage,
  currentPins,
  pinFor,
  pinsToRecord,
} from "../../../src/model/images/pins.ts";

const tag = "db:1";
const pin = (suffix: string) => ({ reference: tag + suffix, platforms: [] });

// `expected` has the image of each deployed service, and then that of a new one.
for (const [title, [recorded, ...replaced], deployed, expected] of [
  ["the record outlives the services", ["@16"], [], ["@16"]],
  ["a pull reaches the services that it left out", ["@17", "@16"], ["@16"], ["@17", "@17"]],
  ["an older CLI's update is not undone", ["@16"], ["@17"], ["@17", "@17"]],
  ["services that differ keep their images", [], ["@16", "@17"], ["@16", "@17", "@16"]],
  ["a service without a digest is not restarted", ["@16"], [""], ["", "@16"]],
  ["a service with another tag returns to the files", ["@16"], ["0@99"], ["@16", "@16"]],
] as const) {
  test(`pins: ${title}`, (t) => {
    const replaces = replaced.map((each) => tag + each);
    const record = recorded ? [{ ...pin(recorded), name: tag, replaces }] : [];
    const pins = currentPins(
      record,
      deployed.map((each) => ({ tag, pin: pin(each) })),
    );

    t.deepEqual(
      [...deployed.map(pin), undefined].map((own) => pinFor(tag, pins.get(tag), own)?.reference),
      expected.map((each) => tag + each),
    );
  });
}

test("pins: all spellings of a tag share one pin", (t) => {
  for (const image of ["redis", "redis:latest", "docker.io/library/redis"])
    t.is(canonicalImage(image), "redis:latest");
  t.is(canonicalImage("localhost:5000/redis"), "localhost:5000/redis:latest");
});

test("pins: a new tag at each deployment never displaces a tag in use", (t) => {
  let record = pinsToRecord(new Map());
  for (let commit = 0; commit <= MAX_PINS; commit++) {
    const app = { tag: `${tag}${commit}`, pin: pin(`${commit}@1`) };
    record = pinsToRecord(currentPins(record, [{ tag, pin: pin("@16") }, app]));
    t.true(record.some((each) => each.name === tag));
  }
  t.is(record.length, MAX_PINS);
});
