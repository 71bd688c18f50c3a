import test from "ava";
import { x509Certificates } from "../../src/security/certificates.ts";
import { digestText, newJoinToken, parseJoinToken } from "../../src/system/join-token.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";

test("join token: contains the root digest in Swarm's format", (t) => {
  const digest = x509Certificates(realClock).rootDigest("abc");
  const text = newJoinToken(digestText(digest), realEntropy);

  // SHA-256 of "abc".
  const expected = BigInt("0xba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  t.regex(text, /^SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}$/);
  t.is(parseJoinToken(text).digest, expected.toString(36).padStart(50, "0"));
  t.not(newJoinToken(digestText(digest), realEntropy), text);
});

test("join token: a malformed token is rejected without revealing its secret", (t) => {
  const secret = "s".repeat(25);
  for (const text of [
    "",
    "SWMTKN-1-abc-def",
    `SWMTKN-2-${"a".repeat(50)}-${secret}`,
    `SWMTKN-1-${"A".repeat(50)}-${secret}`,
  ]) {
    const error = t.throws(() => parseJoinToken(text));
    t.regex(error.message, /^invalid join token/);
    t.false(error.message.includes(secret));
  }
});

test("join token: version 2 is accepted unless it requires FIPS", (t) => {
  const [digest, secret] = ["a".repeat(50), "s".repeat(25)];

  t.deepEqual(parseJoinToken(`SWMTKN-2-0-${digest}-${secret}`), { digest, secret });
  const error = t.throws(() => parseJoinToken(`SWMTKN-2-1-${digest}-${secret}`));
  t.like(error, { code: "failedPrecondition" });
  t.regex(error.message, /cluster requires FIPS.*Skein does not support/);
  t.false(error.message.includes(secret));
  for (const text of [`SWMTKN-2-2-${digest}-${secret}`, `SWMTKN-1-0-${digest}-${secret}`]) {
    t.throws(() => parseJoinToken(text), { message: /^invalid join token/ });
  }
});
