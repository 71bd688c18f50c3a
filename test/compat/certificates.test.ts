import test from "ava";
import { NodeRole } from "../../src/model/generated/types.ts";
import { CertificateRenewer } from "../../src/node/membership/certificate-renewer.ts";
import { credentialsFor, inspectText } from "../simulator/certificates.ts";
import { Simulation } from "../simulator/simulation.ts";
import { construct } from "./released.ts";

test("compat: CertificateRenewer runs without a session, roots or validityOf", async (t) => {
  const sim = new Simulation(1);
  const { clock, entropy, log } = sim.process("n1");
  const credentials = credentialsFor({ nodeId: "n1", role: NodeRole.WORKER, organization: "c" });
  const facts = inspectText(0, credentials.certificate, credentials.root);
  const deps = { clock, entropy, log, certificates: {} };
  const renewer = construct(CertificateRenewer, deps, credentials, facts);
  const controller = new AbortController();
  const running = renewer.run(controller.signal);
  controller.abort();
  await t.notThrowsAsync(sim.finish(running));
});
