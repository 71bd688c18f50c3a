import test from "ava";
import * as fc from "fast-check";
import { agedResponse, cacheableResponse } from "../../src/worker/overlay/dns/cached-response.ts";
import {
  answerTo,
  parseQuery,
  withinUdpLimit,
  withoutCookie,
  writeAnswer,
} from "../../src/worker/overlay/dns/dns-message.ts";
import { addressRecord, parseAnswer, queryFor, responseTo, soaRecord } from "../support/dns.ts";
import { nearlyBytes } from "../support/mutations.ts";
import { holds } from "../support/properties.ts";

const plain = parseQuery(queryFor("a.test", 1))!;
const COOKIE = [0, 10, 0, 8, 1, 2, 3, 4, 5, 6, 7, 8];
const PADDING = [0, 12, 0, 2, 0, 0];

function withOptions(options: readonly number[]): Uint8Array {
  const query = queryFor("a.test", 1, { udpSize: 1232 });
  return Uint8Array.from([...query.subarray(0, -1), options.length, ...options]);
}

function responseWith(count: number): Uint8Array {
  const record = { type: "address", name: "a.test", address: "192.0.2.1" } as const;
  return writeAnswer(plain, 0, Array<typeof record>(count).fill(record), 65_535);
}

test("withoutCookie: removes only the cookie", (t) => {
  const query = withOptions([...PADDING, ...COOKIE, ...PADDING]);
  t.deepEqual(withoutCookie(parseQuery(query)!, query), withOptions([...PADDING, ...PADDING]));
});

test("withinUdpLimit: keeps the records that fit the client's limit, and marks the truncation", (t) => {
  const large = responseWith(100);
  t.deepEqual(parseAnswer(withinUdpLimit(plain, large)), {
    ...parseAnswer(responseWith(30)),
    truncated: true,
  });
  t.is(withinUdpLimit({ ...plain, udpSize: 4_096 }, large), large);
});

test("DNS forwarding: no damaged query or response throws", async (t) => {
  const queries = nearlyBytes(fc.constant(withOptions([...PADDING, ...COOKIE])));
  const responses = nearlyBytes(fc.integer({ min: 0, max: 100 }).map(responseWith));
  await holds(
    t,
    fc.property(queries, responses, (bytes, response) => {
      const query = parseQuery(bytes) ?? plain;
      if (query !== plain && withoutCookie(query, bytes).length > bytes.length) return false;
      return withinUdpLimit(query, answerTo(query, response)).length <= response.length;
    }),
    2_000,
  );
});

test("DNS cache: no damaged response throws, or changes its size in the cache", async (t) => {
  const specs = [
    { answers: [addressRecord(1), addressRecord(2)] },
    { flags: 3, authority: [soaRecord(60, 60)] },
  ];
  const sound = specs.map((spec) => responseTo(queryFor("a.test", 1), spec));
  await holds(
    t,
    fc.property(nearlyBytes(fc.constantFrom(...sound)), (response) => {
      const cached = cacheableResponse(plain, response);
      return cached === undefined || agedResponse(cached, 1, 1).length === response.length;
    }),
    2_000,
  );
});
