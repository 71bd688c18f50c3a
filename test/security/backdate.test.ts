import { X509Certificate } from "node:crypto";
import test from "ava";
import { NodeRole, makeRootCA } from "../../src/model/generated/types.ts";
import {
  backdateCredentials,
  checkCanStart,
} from "../../src/node/membership/premature-credentials.ts";
import { x509Certificates } from "../../src/security/certificates.ts";
import { keyMatches } from "../../src/security/inspect.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { rootStartingAt } from "../support/dated-root.ts";

const HOUR_MS = 3_600_000;
const SUBJECT = { nodeId: "n1", role: NodeRole.MANAGER, organization: "cluster" };
const certificates = x509Certificates(realClock);
const ahead = x509Certificates({ ...realClock, wallMs: () => Date.now() + 10 * HOUR_MS });
const deps = { certificates, clock: realClock };

/** Credentials as an earlier release issued them with a clock that was ahead. */
async function premature() {
  const root = await rootStartingAt(Date.now() + 9 * HOUR_MS);
  const { csr, key } = await ahead.createRequest();
  const certificate = await ahead.sign(root, csr, SUBJECT, 24 * HOUR_MS);
  const rootCa = makeRootCA({
    caCert: Buffer.from(root.certificate),
    caKey: Buffer.from(root.key),
  });
  return { rootCa, credentials: { root: root.certificate, certificate, key } };
}

test("createRoot: a root from a clock that was ahead verifies certificates of the right time", async (t) => {
  const root = await ahead.createRoot();
  const { csr } = await certificates.createRequest();
  const pem = await certificates.sign(root, csr, SUBJECT, HOUR_MS);
  t.like(await certificates.inspect(pem, root.certificate), SUBJECT);
});

test("backdateCredentials: both certificates become valid, and keep key, names and expiry", async (t) => {
  const { rootCa, credentials: old } = await premature();
  await t.throwsAsync(certificates.inspect(old.certificate, old.root), {
    message: /valid only from/,
  });
  const before = await certificates.inspect(old.certificate, old.root, { allowPremature: true });

  const { certificate, root } = (await backdateCredentials(deps, old, rootCa))!;

  const after = await certificates.inspect(certificate, root);
  t.deepEqual(after, { ...before, notBeforeMs: after.notBeforeMs });
  t.true(keyMatches(certificate, old.key));
  t.is(
    new X509Certificate(certificate).subjectAltName,
    new X509Certificate(old.certificate).subjectAltName,
  );
  t.like(
    await ahead.inspect(old.certificate, root),
    SUBJECT,
    "the new root verifies old certificates",
  );
  t.like(await ahead.inspect(certificate, old.root), SUBJECT);
});

test("backdateCredentials: signs nothing without the key of the issuer", async (t) => {
  const [{ rootCa, credentials }, other] = [await premature(), await premature()];
  for (const each of [undefined, { ...rootCa, caKey: new Uint8Array() }, other.rootCa])
    t.is(await backdateCredentials(deps, credentials, each), undefined);
});

test("inspect: allowPremature still refuses another root and an expired certificate", async (t) => {
  const [{ credentials }, other] = [await premature(), await premature()];
  const { certificate, root } = credentials;
  const later = x509Certificates({ ...realClock, wallMs: () => Date.now() + 40 * HOUR_MS });
  const options = { allowPremature: true };
  await t.throwsAsync(certificates.inspect(certificate, other.credentials.root, options), {
    message: /another root/,
  });
  await t.throwsAsync(later.inspect(certificate, root, options), { message: /expired/ });
});

test("checkCanStart: only a worker is refused, with the repair", async (t) => {
  const { credentials } = await premature();
  t.notThrows(() => checkCanStart(deps, credentials, SUBJECT));
  t.throws(() => checkCanStart(deps, credentials, { ...SUBJECT, role: NodeRole.WORKER }), {
    message: /valid only from .*"skein leave --force"/,
  });
});
