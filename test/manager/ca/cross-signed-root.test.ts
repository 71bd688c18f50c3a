import test from "ava";
import { crossSignedRoot } from "../../../src/manager/ca/cross-signed-root.ts";
import {
  NodeRole,
  makeCertificate,
  makeNode,
  makeNodeDescription,
  makeNodeTLSInfo,
  makeRootCA,
  type Node,
} from "../../../src/model/generated/types.ts";
import { x509Certificates } from "../../../src/security/certificates.ts";
import { realClock } from "../../../src/system/real/clock.ts";

const certificates = x509Certificates(realClock);
const SUBJECT = { nodeId: "n1", role: NodeRole.MANAGER, organization: "cluster" };
const VALIDITY_MS = 3_600_000;

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

function nodeOf(trusted: string, certificate: string): Node {
  const tlsInfo = makeNodeTLSInfo({ trustRoot: bytes(trusted) });
  return makeNode({
    role: NodeRole.MANAGER,
    description: makeNodeDescription({ tlsInfo }),
    certificate: makeCertificate({ certificate: bytes(certificate) }),
  });
}

test("crossSignedRoot: lets a node that trusts only the old root verify new certificates", async (t) => {
  const [old, next] = [await certificates.createRoot(), await certificates.createRoot()];
  const crossSigned = await certificates.crossSign(old, next.certificate);
  const { csr } = await certificates.createRequest();
  const sign = (): Promise<string> => certificates.sign(next, csr, SUBJECT, VALIDITY_MS);
  const root = makeRootCA({ caCert: bytes(next.certificate) });
  const manager = nodeOf(next.certificate, (await sign()) + crossSigned);
  const offlineNode = nodeOf(old.certificate, "");

  const found = await crossSignedRoot(certificates, root, [offlineNode, manager]);

  t.is(found, crossSigned);
  const renewed = await sign();
  await t.throwsAsync(certificates.inspect(renewed, old.certificate));
  await t.notThrowsAsync(certificates.inspect(renewed + found, old.certificate));
  await t.notThrowsAsync(certificates.inspect(renewed + found, next.certificate));
  t.is(await crossSignedRoot(certificates, root, [manager]), "", "once all nodes know the new one");
});
