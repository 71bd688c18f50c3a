import test from "ava";
import { parseQuery, queryKey } from "../../../src/worker/overlay/dns/dns-message.ts";
import {
  MAX_CACHE_BYTES,
  MAX_CONTAINER_BYTES,
  ResponseCache,
  cacheKey,
  type CacheKey,
  type UpstreamView,
} from "../../../src/worker/overlay/dns/response-cache.ts";
import {
  addressRecord,
  parseAnswer,
  queryFor,
  responseTo,
  soaRecord,
  type ResponseSpec,
} from "../../support/dns.ts";

const MESSAGE = queryFor("a.test", 1);
const QUERY = parseQuery(MESSAGE)!;
const KEY: CacheKey = { containerId: "c1", entry: "a.test" };
const ONE = { answers: [addressRecord(1)] };
const [SERVFAIL, NXDOMAIN, REFUSED, TRUNCATED] = [2, 3, 5, 0x0200];
const CNAME = { type: 5, ttl: 300, data: [1, 98, 0] };
const opt = (ttl: number) => ({ owner: [0], type: 41, ttl, data: [] });

function cacheWith(response: ResponseSpec | Uint8Array): ResponseCache {
  const cache = new ResponseCache();
  cache.put(
    KEY,
    QUERY,
    response instanceof Uint8Array ? response : responseTo(MESSAGE, response),
    0,
  );
  return cache;
}

function lifetimeS(response: ResponseSpec | Uint8Array): number {
  const cache = cacheWith(response);
  let seconds = 0;
  while (cache.get(KEY, seconds * 1000)) seconds++;
  return seconds;
}

test("ResponseCache: counts down the TTLs of all sections, but not the EDNS flags", (t) => {
  const after = (ageS: number): Uint8Array =>
    responseTo(MESSAGE, {
      answers: [{ ...CNAME, ttl: 300 - ageS }, addressRecord(1, 20 - ageS)],
      authority: [{ ...CNAME, type: 2, ttl: 900 - ageS }],
      additional: [addressRecord(2, 60 - ageS), opt(0x8000)],
    });
  const cache = cacheWith(after(0));
  t.deepEqual(cache.get(KEY, 7_500), after(7));
  t.deepEqual(cache.get(KEY, 19_999), after(19));
  t.is(cache.get(KEY, 20_000), undefined);
});

test("ResponseCache: keeps an answer for its least TTL, and at most 30 s", (t) => {
  t.is(lifetimeS({ answers: [{ ...CNAME, ttl: 4 }, addressRecord(1)] }), 4);
  t.is(lifetimeS(ONE), 30);
  t.is(lifetimeS({ answers: [addressRecord(1, 0)] }), 0);
  t.is(lifetimeS({ answers: [addressRecord(1, 2 ** 31)] }), 0);
});

test("ResponseCache: keeps a negative answer as long as its SOA allows, and at most 5 s", (t) => {
  for (const kind of [{ flags: NXDOMAIN }, {}, { answers: [CNAME] }, { ...ONE, flags: NXDOMAIN }]) {
    t.is(lifetimeS({ ...kind, authority: [soaRecord(900, 3)] }), 3);
    t.is(lifetimeS({ ...kind, authority: [soaRecord(2, 900)] }), 2);
    t.is(lifetimeS({ ...kind, authority: [soaRecord(900, 900)] }), 5);
    t.is(lifetimeS({ ...kind, additional: [soaRecord(900, 900)] }), 0);
    t.is(lifetimeS(kind), 0);
  }
  const negative = (ttl: number) => ({ flags: NXDOMAIN, authority: [soaRecord(ttl, 60)] });
  t.deepEqual(cacheWith(negative(900)).get(KEY, 2_000), responseTo(MESSAGE, negative(58)));
});

test("ResponseCache: keeps no failed, truncated, signed, malformed or unrelated response", (t) => {
  const complete = { ...ONE, authority: [soaRecord(60, 60)] };
  const sound = responseTo(MESSAGE, complete);
  const responses = {
    servfail: { ...complete, flags: SERVFAIL },
    refused: { ...complete, flags: REFUSED },
    truncated: { ...complete, flags: TRUNCATED },
    extendedError: { ...complete, additional: [opt(1 << 24)] },
    signed: { ...complete, additional: [{ type: 250, ttl: 60, data: [] }] },
    shortSoa: { authority: [{ type: 6, ttl: 60, data: [0, 0, 0, 60] }] },
    incomplete: sound.subarray(0, -1),
    notAResponse: sound.with(2, 1),
    otherName: responseTo(queryFor("b.test", 1), complete),
    otherType: responseTo(queryFor("a.test", 28), complete),
    otherClass: sound.with(MESSAGE.length - 1, 3),
  };
  t.is(lifetimeS(sound), 30);
  for (const [name, response] of Object.entries(responses)) t.is(lifetimeS(response), 0, name);
});

test("ResponseCache: rotates the addresses of one name", (t) => {
  const firstOf = (cache: ResponseCache): unknown => parseAnswer(cache.get(KEY, 0)!).addresses[0];
  const cache = cacheWith({ answers: [1, 2, 3].map((last) => addressRecord(last)) });
  t.deepEqual([cache, cache, cache].map(firstOf), ["192.0.2.2", "192.0.2.3", "192.0.2.1"]);

  const mixed = { answers: [addressRecord(1), { ...addressRecord(2), owner: [0xc0, 14] }] };
  t.deepEqual(cacheWith(mixed).get(KEY, 0), responseTo(MESSAGE, mixed));
});

test("cacheKey: differs by container, nameservers and their view, and excludes internal clients", (t) => {
  const container = { containerId: "c1", pid: 7 };
  const view = { container, networkIds: ["back"], nameservers: ["127.0.0.1"] };
  const keyOf = (change: Partial<UpstreamView>, servers = view.nameservers): CacheKey | undefined =>
    cacheKey({ ...view, ...change }, servers, "query");
  const keys = [
    keyOf({}),
    keyOf({}, ["127.0.0.1", "127.0.0.2"]),
    keyOf({}, ["127.0.0.2", "127.0.0.1"]),
    keyOf({ nameservers: [] }),
    keyOf({ networkIds: ["back", "front"] }),
    keyOf({ container: { ...container, pid: 8 } }),
    keyOf({ container: { ...container, containerId: "c2" } }),
  ];
  t.is(new Set(keys.map((key) => JSON.stringify(key))).size, keys.length);
  t.is(keyOf({ isInternal: true }), undefined);
  t.is(keyOf({ container: undefined }), undefined);
});

test("queryKey: differs by flags, type, class and EDNS, but not by id or ASCII case", (t) => {
  const keyOf = (message: Uint8Array): string => queryKey(parseQuery(message)!, message);
  const edns = queryFor("a.test", 1, { udpSize: 1232 });
  const messages = [
    MESSAGE,
    MESSAGE.with(2, 0), // Without RD.
    MESSAGE.with(3, 0x10), // CD.
    MESSAGE.with(-1, 3), // Class CH.
    MESSAGE.with(13, 0xc0),
    MESSAGE.with(13, 0xe0),
    queryFor("a.test", 0x41),
    queryFor("a.test", 0x61),
    edns,
    edns.with(-4, 0x80), // DO.
    Uint8Array.of(...edns.with(-1, 8), 0, 8, 0, 4, 0, 1, 0, 0), // Client subnet.
  ];
  t.is(new Set(messages.map(keyOf)).size, messages.length);
  t.is(keyOf(queryFor("A.tEsT", 1, { id: 9 })), keyOf(MESSAGE));
});

const RESPONSE = responseTo(MESSAGE, ONE);

function flood(cache: ResponseCache, containerId: string, afterEach = (): unknown => 0): void {
  for (let at = 0; at < 300; at++) {
    cache.put({ containerId, entry: String(at) }, QUERY, RESPONSE, 0);
    afterEach();
  }
}

test("ResponseCache: a full container evicts its own least recently used entries", (t) => {
  const cache = cacheWith(ONE);
  flood(cache, "c1", () => cache.get(KEY, 0));
  const has = (entry: string): boolean => cache.get({ ...KEY, entry }, 0) !== undefined;
  t.deepEqual(["0", "299", KEY.entry].map(has), [false, true, true]);
  t.true(cache.bytes <= MAX_CONTAINER_BYTES);
});

test("ResponseCache: many full containers neither evict nor crowd out another", (t) => {
  const cache = cacheWith(ONE);
  for (let at = 0; at < 68; at++) flood(cache, `greedy${at}`);
  t.true(cache.bytes <= MAX_CACHE_BYTES);
  t.truthy(cache.get(KEY, 0));

  const late = { ...KEY, containerId: "late" };
  t.is(cache.get(late, 0), undefined);
  cache.put(late, QUERY, RESPONSE, 0);
  t.truthy(cache.get(late, 0));

  cache.put(KEY, QUERY, RESPONSE, 30_000);
  t.is(cache.bytes, cacheWith(ONE).bytes, "expired entries are freed");
});
