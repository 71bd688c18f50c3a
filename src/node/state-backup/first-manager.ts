import { issuer, signingRoot } from "../../manager/ca/signer.ts";
import {
  NodeRole,
  makeMeta,
  makeVersion,
  type Node,
  type NodeSpec_Availability,
} from "../../model/generated/types.ts";
import { timestampOf } from "../../model/time.ts";
import { CfsslSigner } from "../../security/cfssl-signer.ts";
import type { Context } from "../../system/context.ts";
import { newId } from "../../system/entropy.ts";
import { makeFirstNode } from "../manager/initial-objects.ts";
import type { MemberOptions } from "../membership/member-deps.ts";
import type { Backup } from "./read-backup.ts";

interface Settings {
  readonly clusterId: string;
  readonly advertiseAddress: string;
  readonly availability: NodeSpec_Availability;
  readonly labels: Readonly<Record<string, string>>;
}

/** Creates the restoring node's identity, signed as the backup's CA would, also during a root rotation. */
export async function createFirstManager(
  { cluster, store, manifest }: Backup,
  settings: Settings,
  context: Context,
  signal: AbortSignal,
): Promise<Pick<MemberOptions, "credentials" | "facts"> & { readonly node: Node }> {
  const { certificates, entropy, clock } = context;
  const nodeId = newId(entropy);
  const { csr, key } = await certificates.createRequest();
  const authority = await signingRoot(context, cluster, store.nodes);
  const subject = { nodeId, role: NodeRole.MANAGER, organization: settings.clusterId };
  // With the key at hand, a restore must not depend on an external CA.
  const urls = authority.root.key === "" ? authority.urls : [];
  const signers = { certificates, externalSigner: new CfsslSigner(clock) };
  const certificate = await issuer(signers, cluster, { ...authority, urls }, signal)(csr, subject);
  const root = new TextDecoder().decode(cluster.rootCa?.caCert);
  const now = timestampOf(clock.wallMs());
  const version = makeVersion({ index: manifest.index });
  return {
    credentials: { root, certificate, key },
    facts: await certificates.inspect(certificate, root),
    node: {
      ...makeFirstNode({ ...settings, nodeId, certificate: new TextEncoder().encode(certificate) }),
      meta: makeMeta({ version, createdAt: now, updatedAt: now }),
    },
  };
}
