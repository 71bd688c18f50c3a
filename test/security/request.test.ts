import { createPublicKey } from "node:crypto";
import test from "ava";
import { createRequest, readRequest } from "../../src/security/certificates.ts";

test("createRequest: needs no X.509 library, and the library verifies its requests", async (t) => {
  // The length of an ECDSA signature varies.
  const requests = await Promise.all(Array.from({ length: 30 }, createRequest));
  t.false("getMetadata" in Reflect, "the library's polyfill was loaded");

  for (const { csr, key } of requests) {
    const { rawData } = await readRequest(csr);
    t.deepEqual(Buffer.from(rawData), createPublicKey(key).export({ type: "spki", format: "der" }));
  }
});
