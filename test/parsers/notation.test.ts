import { isIP } from "node:net";
import * as fc from "fast-check";
import { interpolateAs } from "../../src/features/compose/core/interpolate.ts";
import { formatCpus } from "../../src/cli/format/quantity.ts";
import { parseDuration, formatDuration } from "../../src/base/notation/duration.ts";
import {
  parseBytes,
  parseCount,
  parseCpus,
  parseInteger,
  parseRatio,
} from "../../src/cli/notation/numbers.ts";
import { parseShellWords } from "../../src/cli/notation/shell-words.ts";
import { parseConstraint } from "../../src/model/constraint.ts";
import {
  formatIp,
  formatSubnet,
  parseIpAddress,
  parseIpSubnet,
} from "../../src/model/ip-address.ts";
import { parseDurationMs } from "../../src/model/duration-text.ts";
import { splitAddress } from "../../src/raft/address.ts";
import { formatUnlockKey, parseUnlockKey } from "../../src/system/unlock-key.ts";
import { parseJoinToken } from "../../src/system/join-token.ts";
import { orThrown, orUndefined, roundTrips, testParser } from "./text-parser.ts";

testParser({
  name: "parseDuration",
  parse: parseDuration,
  valid: fc.maxSafeInteger().map((value) => [formatDuration(value), value === 0 ? 0 : value]),
  isCorrect: (text) => /^[-+]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/.test(text),
  samples: ["1h30m10.5s", "-2ms"],
});

testParser({
  name: "parseSpanMs",
  parse: orUndefined(parseDurationMs),
  valid: fc.tuple(fc.nat(1000), fc.nat(59)).map(([h, m]) => [`${h}h${m}m`, (h * 60 + m) * 60_000]),
  isCorrect: (text) => /^[-+]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/.test(text),
  samples: ["1h30m10.5s"],
});

testParser({
  name: "parseBytes",
  parse: parseBytes,
  valid: fc
    .tuple(fc.nat(1023), fc.constantFrom("", "b", "k", "m", "G", "tb", "KiB"))
    .map(([size, unit]) => {
      const power = ["", "k", "m", "g", "t"].indexOf(unit.toLowerCase().replace(/i?b$/, ""));
      return [`${size}${unit}`, size * 1024 ** power];
    }),
  isCorrect: (text, bytes) => /^[\d.]+ ?[kmgtp]?i?b?$/i.test(text) && bytes >= 0,
  samples: ["1.5GiB", "64 m"],
});

testParser({
  name: "parseCpus",
  parse: parseCpus,
  valid: fc.nat().map((value) => [formatCpus(value * 1000), value * 1000]),
  isCorrect: (text, billionths) => Math.abs(Number(text) * 1e9 - billionths) <= billionths * 1e-15,
  samples: ["0.5", "2", "+10.25"],
});

testParser({
  name: "parseCount",
  parse: parseCount,
  valid: fc.maxSafeNat().map((value) => [String(value), value]),
  isCorrect: (text, value) => /^\+?\d+$/.test(text) && BigInt(text) === BigInt(value),
  samples: ["30"],
});

testParser({
  name: "parseInteger",
  parse: parseInteger,
  valid: fc.maxSafeInteger().map((value) => [String(value), value === 0 ? 0 : value]),
  isCorrect: (text, value) => /^[-+]?\d+$/.test(text) && Number(text) === value,
  samples: ["-30"],
});

testParser({
  name: "parseRatio",
  parse: parseRatio,
  valid: fc.nat(1000).map((value) => [String(value / 1000), value / 1000]),
  isCorrect: (text, value) => /^[-+]?[\d.]+(e[-+]?\d+)?$/i.test(text) && value >= 0 && value <= 1,
  samples: ["0.25"],
});

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
const writeWords = (words: readonly string[]): string => words.map(quoted).join(" ");

testParser({
  name: "parseShellWords",
  parse: parseShellWords,
  valid: fc.array(fc.string()).map((words) => [writeWords(words), words]),
  isCorrect: roundTrips(parseShellWords, writeWords),
  samples: [`run --name "a b" 'c d' e\\ f # why`],
});

testParser({
  name: "interpolate",
  parse: (text) => interpolateAs("stack", text, (name) => (name === "A" ? "one" : undefined)),
  valid: fc
    .tuple(fc.stringMatching(/^[^${}]*$/), fc.stringMatching(/^[^${}]*$/))
    .map(([before, word]) => [
      `${before}\${NONE:-${word}}$A`,
      { text: `${before}${word}one`, unset: [] },
    ]),
  isCorrect: (text, { text: value }) => text.includes("$") || value === text,
  samples: ["${NONE:-${A:+x}}$$ $A", "${A}", "${A:-}", "${NONE:-"],
});

testParser({
  name: "parseConstraint",
  parse: parseConstraint,
  valid: fc
    .tuple(
      fc.constantFrom("node.id", "node.labels.zone", "engine.labels.constructor"),
      fc.constantFrom("==" as const, "!=" as const),
      fc.stringMatching(/^[A-Za-z0-9:*()?+[\]\\^$|/]+$/),
    )
    .map(([key, operator, value]) => [`${key} ${operator} ${value}`, { key, operator, value }]),
  isCorrect: (text, { key, operator, value }) =>
    text.replace(/\s/g, "") === `${key}${operator}${value}`.replace(/\s/g, ""),
  samples: ["node.labels.zone == a b", "node.id!=x"],
});

testParser({
  name: "parseIpAddress",
  parse: orUndefined(parseIpAddress),
  valid: fc.oneof(fc.ipV4(), fc.ipV6()).map((text) => [text, parseIpAddress(text) ?? []]),
  isCorrect: (text, address) =>
    isIP(text) !== 0 && roundTrips(orUndefined(parseIpAddress), formatIp)(text, address),
  samples: ["10.0.0.1", "fd00::1:2", "::ffff:10.0.0.1"],
});

testParser({
  name: "parseIpSubnet",
  parse: orUndefined(parseIpSubnet),
  valid: fc
    .tuple(fc.ipV4(), fc.nat(32))
    .map(([address, bits]) => [
      `${address}/${bits}`,
      { address: parseIpAddress(address) ?? [], prefixBits: bits + 96 },
    ]),
  isCorrect: (text, subnet) => {
    const [address = "", bits] = text.split("/");
    const written = formatSubnet(subnet);
    const again = parseIpSubnet(written);
    return (
      isIP(address) !== 0 &&
      Number(bits) <= 128 &&
      again !== undefined &&
      formatSubnet(again) === written
    );
  },
  samples: ["10.0.0.0/24", "fd00::/64"],
});

testParser({
  name: "splitAddress",
  parse: orThrown(splitAddress),
  valid: fc
    .tuple(fc.domain(), fc.integer({ min: 1, max: 65_535 }))
    .map(([host, port]) => [`${host}:${port}`, { host, port }]),
  isCorrect: (text, { host, port }) =>
    text.includes(host) && Number(text.split(":").at(-1)) === port,
  samples: ["[fd00::1]:2377", "host:2377"],
});

const base36 = (length: number): fc.Arbitrary<string> =>
  fc.string({
    unit: fc.constantFrom(...Array.from("0123456789abcdefghijklmnopqrstuvwxyz")),
    minLength: length,
    maxLength: length,
  });

testParser({
  name: "parseJoinToken",
  parse: orThrown(parseJoinToken),
  valid: fc
    .record({ digest: base36(50), secret: base36(25) })
    .map((token) => [`SWMTKN-1-${token.digest}-${token.secret}`, token]),
  isCorrect: (text, { digest, secret }) => text.trim().endsWith(`-${digest}-${secret}`),
  samples: [`SWMTKN-1-${"a".repeat(50)}-${"b".repeat(25)}`],
});

testParser({
  name: "parseUnlockKey",
  parse: orThrown((text) => Buffer.from(parseUnlockKey(text))),
  valid: fc
    .uint8Array({ minLength: 32, maxLength: 32 })
    .map((key) => [formatUnlockKey(key), Buffer.from(key)]),
  isCorrect: (text, key) => text.trim() === formatUnlockKey(key),
  samples: [formatUnlockKey(new Uint8Array(32))],
});
