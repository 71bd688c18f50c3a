import { isUp, stateWordOf } from "../../model/node/condition.ts";
import type { CommandContext } from "../command.ts";
import type { TlsInfo } from "../engine-api/common.ts";
import type { Node } from "../engine-api/node.ts";
import type { Swarm } from "../engine-api/swarm.ts";
import { inBackground, poll } from "./poll.ts";

const POLL_MS = 500;
const MAX_LISTED_NODES = 5;

/**
 * Waits until all nodes trust the new root certificate. The progress lines name unavailable nodes,
 * which block the rotation until they return or are removed.
 */
export async function waitForRoot(
  context: CommandContext,
  print: (line: string) => void,
): Promise<Swarm> {
  const { client, program } = context;
  const purpose = "check progress: TLS STATUS is Ready for rotated nodes";
  const options = { intervalMs: POLL_MS, interrupted: inBackground(`${program} node ls`, purpose) };
  const read = async () =>
    [await client.get<Swarm>("/swarm"), await client.get<Node[]>("/nodes")] as const;
  let lastLine = "";
  const [swarm] = await poll(context, options, read, (state) => {
    const { line, isDone } = assess(...state);
    if (line !== lastLine) print(line);
    lastLine = line;
    return isDone;
  });
  return swarm;
}

function assess(
  { TLSInfo: root = {}, RootRotationInProgress: isRotating = false }: Swarm,
  nodes: readonly Node[],
): { readonly line: string; readonly isDone: boolean } {
  const tlsOf = ({ Description: { TLSInfo: tls = {} } }: Node): TlsInfo => tls;
  const isCertified = (node: Node): boolean =>
    tlsOf(node).CertIssuerPublicKey === root.CertIssuerPublicKey &&
    tlsOf(node).CertIssuerSubject === root.CertIssuerSubject;
  const trustsRoot = (node: Node): boolean => tlsOf(node).TrustRoot === root.TrustRoot;
  const isUpToDate = (node: Node): boolean => isCertified(node) && (isRotating || trustsRoot(node));
  const behind = nodes.filter((node) => !isUpToDate(node));
  const subject = isRotating ? "new certificates" : "the new root";
  const done = `${nodes.length - behind.length} of ${nodes.length} nodes have ${subject}`;
  const notReady = behind.filter((node) => !isUp(node));
  const line = notReady.length === 0 ? done : `${done}; waiting for ${namesOf(notReady)}`;
  return { line, isDone: !isRotating && behind.length === 0 };
}

function namesOf(nodes: readonly Node[]): string {
  const names = nodes.slice(0, MAX_LISTED_NODES).map((node) => {
    const { Hostname: name = "" } = node.Description;
    return `${name === "" ? node.ID : name}, which is ${stateWordOf(node)}`;
  });
  const more = nodes.length > MAX_LISTED_NODES ? [`${nodes.length - MAX_LISTED_NODES} more`] : [];
  return [...names, ...more].join("; ");
}
