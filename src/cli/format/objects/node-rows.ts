import type { TlsInfo } from "../../engine-api/common.ts";
import type { Node } from "../../engine-api/node.ts";
import type { Info } from "../../engine-api/system.ts";
import type { ListingStyle, Row } from "../listing.ts";
import { naturalOrder } from "../natural-order.ts";
import { capitalized } from "../../../model/board/text.ts";

const NEEDS_ROTATION = "Needs Rotation";

/** Source: docker, cli/command/node/formatter.go. */
export const NODE_STYLE: ListingStyle = {
  table:
    "{{.ID}} {{if .Self}}*{{else}} {{end}}\t{{.Hostname}}\t{{.Status}}\t{{.Availability}}\t" +
    "{{.ManagerStatus}}\t{{.EngineVersion}}",
  headings: {
    ID: "ID",
    Self: "",
    Hostname: "HOSTNAME",
    Status: "STATUS",
    Availability: "AVAILABILITY",
    ManagerStatus: "MANAGER STATUS",
    TLSStatus: "TLS STATUS",
    EngineVersion: "ENGINE VERSION",
  },
};

/** Adds the column TLS STATUS during a rotation of the root. Scripts always get Docker's columns. */
export function nodeStyle(rows: readonly Row[], isTerminal: boolean): ListingStyle {
  if (!isTerminal || rows.every((row) => row["TLSStatus"] !== NEEDS_ROTATION)) return NODE_STYLE;
  return { ...NODE_STYLE, table: `${NODE_STYLE.table}\t{{.TLSStatus}}` };
}

export function sortNodes(nodes: readonly Node[]): readonly Node[] {
  return [...nodes].sort((a, b) =>
    naturalOrder(a.Description.Hostname ?? "", b.Description.Hostname ?? ""),
  );
}

export function nodeRow(node: Node, info: Info): Row {
  const { Spec: spec, Description: description, ManagerStatus: manager } = node;
  return {
    ID: node.ID,
    Self: node.ID === info.Swarm?.NodeID,
    Hostname: description.Hostname ?? "",
    Status: capitalized(node.Status.State ?? ""),
    Availability: capitalized(spec.Availability ?? ""),
    ManagerStatus: manager?.Leader === true ? "Leader" : capitalized(manager?.Reachability ?? ""),
    TLSStatus: tlsStatus(description.TLSInfo, info.Swarm?.Cluster?.TLSInfo),
    EngineVersion: description.Engine?.EngineVersion ?? "",
  };
}

function tlsStatus(node: TlsInfo | undefined, cluster: TlsInfo | undefined): string {
  if (cluster === undefined || node === undefined) return "Unknown";
  const same =
    node.TrustRoot === cluster.TrustRoot &&
    node.CertIssuerPublicKey === cluster.CertIssuerPublicKey &&
    node.CertIssuerSubject === cluster.CertIssuerSubject;
  return same ? "Ready" : NEEDS_ROTATION;
}
