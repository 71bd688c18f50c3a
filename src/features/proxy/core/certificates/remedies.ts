import { ownValue } from "../../../../base/object/own-value.ts";
import type { IssuanceFailure } from "../../../../model/generated/types.ts";
import type { FailureKind } from "./failures.ts";

/** The words for one kind of failure. */
export interface Remedy {
  /** Fits into a table's cell. */
  readonly state: string;
  /** A clause that follows "No certificate for NAME:". */
  readonly cause: string;
  readonly fix: string;
}

export interface NodeAddress {
  readonly address: string;
  readonly isDown: boolean;
}

const POINT_DNS =
  'Point its A record, and its AAAA record if it has one, at a node of the cluster, or let "skein entry enable" do that.';
const RATE_LIMIT: Remedy = {
  state: "rate limited",
  cause: "the ACME server's rate limit is reached",
  fix: 'Wait, or supply a certificate with "skein proxy cert add". One wildcard serves many names.',
};

const REMEDIES: Readonly<Record<FailureKind, Remedy>> = {
  dns: { state: "not in DNS", cause: "the name does not resolve", fix: POINT_DNS },
  elsewhere: {
    state: "resolves elsewhere",
    cause: "the name does not resolve to this cluster",
    fix: `${POINT_DNS} A CDN or load balancer must pass /.well-known/acme-challenge/ on to port 80, which Cloudflare's "Always Use HTTPS" prevents.`,
  },
  connection: {
    state: "port 80 closed",
    cause: "the ACME server cannot reach port 80",
    fix: "Open TCP port 80 to the whole Internet in every firewall before the nodes.",
  },
  caa: {
    state: "forbidden by CAA",
    cause: "its CAA records do not allow this CA",
    fix: "Add a CAA record for the CA to the domain.",
  },
  refused: {
    state: "refused",
    cause: "the order failed",
    fix: 'Check the name. If it is private, run "skein proxy enable --private-domain DOMAIN".',
  },
  stalled: { state: "stalled", cause: "the order did not finish", fix: "Check the CA's status." },
  rateLimit: RATE_LIMIT,
  orderLimit: RATE_LIMIT,
  unavailable: {
    state: "CA unavailable",
    cause: "the ACME server is unavailable",
    fix: "Check the CA's status, the managers' outgoing HTTPS, and --acme-directory and --acme-ca of \"skein proxy enable\".",
  },
  account: {
    state: "account refused",
    cause: "the ACME server does not accept the account",
    fix: 'Check --email, --acme-directory and --acme-account of "skein proxy enable".',
  },
};

/** Finds the address that the ACME server has tried, in the texts of Boulder and of Go's dialer. */
const TRIED_ADDRESS = /^([\d.]{7,15}|[\da-f]*:[\da-f:]+): |dial tcp \[?([\da-f.:]+?)\]?:80\b/;

export function remedyFor(
  { kind, detail }: IssuanceFailure,
  nodes: readonly NodeAddress[],
): Remedy {
  const remedy = ownValue<Remedy>(REMEDIES, kind) ?? REMEDIES.refused;
  const [, first, second] = TRIED_ADDRESS.exec(detail) ?? [];
  const address = first ?? second;
  if (kind !== "connection" || address === undefined) return remedy;
  const owners = nodes.filter((node) => node.address === address);
  if (owners.some(({ isDown }) => !isDown)) return remedy;
  if (owners.length > 0) {
    return {
      state: "node down",
      cause: `the name resolves to ${address}, and that node is down`,
      fix: "Start the node, or point the name at another one.",
    };
  }
  // Behind NAT, a node does not know its public address, so both causes remain possible.
  return {
    state: "unreachable",
    cause: `the name resolves to ${address}, which no node advertises, and port 80 there is closed`,
    fix: `${POINT_DNS} If that address does lead to a node, open TCP port 80 in its firewall.`,
  };
}
