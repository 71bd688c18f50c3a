import { X509Certificate } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { realSeams } from "../../../../src/features/proxy/node/site-crypto.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { testNeeding } from "../../../support/requirements.ts";
import { selfSigned } from "../manager/issuance/openssl.ts";

const { crypto } = realSeams(realClock);

test("site crypto: the cluster's CA signs a wildcard that verifies against its root", async (t) => {
  const [root, key] = [await crypto.createRoot(), await crypto.createKey()];

  const leaf = new X509Certificate(await crypto.issue(root, key, "*.shop.internal"));

  t.true(leaf.verify(new X509Certificate(root.certificate).publicKey));
  t.is(leaf.checkHost("a.shop.internal"), "*.shop.internal");
});

testNeeding("openssl")(
  "site crypto: a combined file is accepted, and an unusable pair is refused with the cause",
  async (t) => {
    const folder = await mkdtemp(join(tmpdir(), "pem-"));
    t.teardown(() => rm(folder, { recursive: true }));
    const good = await selfSigned(
      folder,
      "DNS:A.test,DNS:*.b.test,URI:spiffe://a.test/web",
      "-set_serial 0x87654321",
    );
    const other = await selfSigned(folder, "IP:192.0.2.1");
    const combined = (good.key + good.chain).replaceAll("\n", "\r\n");

    const { facts } = await crypto.inspect(combined, combined);

    t.like(facts, { names: ["a.test", "*.b.test"], chain: good.chain });
    t.regex(facts.renewalId, /\.AIdlQyE$/);
    for (const [{ chain, key }, message] of [
      [{ ...good, key: other.key }, /belongs to no certificate/],
      [{ ...good, chain: other.chain + good.chain }, /must begin with the server's/],
      [{ chain: good.key, key: good.chain }, /no certificate in PEM/],
      [{ ...good, key: good.key.replaceAll("PRIVATE", "ENCRYPTED PRIVATE") }, /passphrase/],
      [other, /no DNS name/],
      [await selfSigned(folder, "DNS:a.test", "-newkey rsa:1024"), /at least 2048 bits/],
      [await selfSigned(folder, "DNS:a.test", "-set_serial -5"), /negative serial/],
      [await selfSigned(folder, "DNS:a.test", "-pkeyopt ec_param_enc:explicit"), /explicit curve/],
      [await selfSigned(folder, "DNS:a.test,DNS:bücher.test"), /not ASCII/],
      [await selfSigned(folder, "DNS:a.test,URI:192.0.2.1:80"), /invalid URI/],
      [
        await selfSigned(folder, "DNS:a.test", "-addext subjectKeyIdentifier=critical,hash"),
        /critical subjectKeyIdentifier/,
      ],
    ] as const) {
      await t.throwsAsync(crypto.inspect(chain, key), { code: "invalidArgument", message });
    }
  },
);
