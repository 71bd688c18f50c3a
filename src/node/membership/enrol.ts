import type { JoinRequest } from "../../api/node-control.ts";
import { OperationalError, errorCodeOf, messageOf, reasonOf } from "../../base/errors.ts";
import {
  IssuanceStatus_State,
  makeGetRootCACertificateRequest,
  makeIssueNodeCertificateRequest,
  makeNodeCertificateStatusRequest,
  type NodeSpec_Availability,
} from "../../model/generated/types.ts";
import { dialAnonymously } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { retry } from "../../system/async/retry.ts";
import type { Certificates } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Context } from "../../system/context.ts";
import { digestText } from "../../system/join-token.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import { CAService, NodeCAService } from "../../wire/generated/services.ts";
import { joinAddresses } from "../addresses/resolve.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import type { NodeState } from "../state/state-file.ts";
import type { MemberOptions } from "./member-deps.ts";
import type { Member } from "./member.ts";

/** Parameters of a node's first certificate request. */
export interface Enrolment {
  readonly clock: Clock;
  readonly dialer: Pick<Dialer, "anonymous">;
  /** A manager's cluster port, `host:port`. */
  readonly remote: string;
  readonly token: string;
  readonly csr: Uint8Array;
  readonly availability: NodeSpec_Availability;
  /** Throws if the root bundle does not match the token's digest. */
  readonly checkRoot: (rootPem: string) => void;
}

export interface EnrolmentResult {
  readonly nodeId: string;
  readonly rootPem: string;
  readonly certificatePem: string;
}

/** Timeouts for fetching the root certificate and for the whole enrolment. */
const CALL_MS = 5_000;
const JOIN_MS = 20_000;
const RETRY_MS = 100;

/** Resolves the node's addresses and obtains its first certificate. Writes nothing to disk. */
export async function prepareJoin(
  request: JoinRequest,
  rootDigest: string,
  { clock, certificates }: Context,
  signal: AbortSignal,
): Promise<MemberOptions> {
  const { listenAddress, advertiseAddress, remoteAddresses: managers } = request;
  const { listen, advertise } = await joinAddresses(listenAddress, advertiseAddress, managers);
  const dataPath = resolveDataPath(request.dataPathAddress, advertise);
  const { csr, key } = await certificates.createRequest();
  const deps = { clock, certificates, dialer: { anonymous: dialAnonymously } };
  const result = await enrolWithAny(request, rootDigest, csr, deps, signal);
  const credentials = { root: result.rootPem, certificate: result.certificatePem, key };
  const facts = await certificates.inspect(credentials.certificate, credentials.root);
  const state: NodeState = {
    version: 1,
    phase: "joining",
    nodeId: result.nodeId,
    clusterId: facts.organization,
    listenAddress: listen,
    advertiseAddress: advertise,
    dataPath,
    managers,
  };
  return { state, credentials, facts };
}

/**
 * Obtains this node's first certificate with a join token. Fetches the root certificate over an
 * unverified connection, checks it against the token's digest, then uses it to verify all further
 * calls.
 * Source: swarmkit ca/certificates.go.
 */
export async function enrol(enrolment: Enrolment, signal: AbortSignal): Promise<EnrolmentResult> {
  return withDeadline(enrolment.clock, JOIN_MS, signal, async (deadline) => {
    const rootPem = await fetchRoot(enrolment, deadline);
    enrolment.checkRoot(rootPem);
    const channel = enrolment.dialer.anonymous(enrolment.remote, rootPem);
    try {
      return { rootPem, ...(await requestCertificate(channel, enrolment, deadline)) };
    } finally {
      channel.close();
    }
  });
}

/** Tries `enrol` with each remote address until one succeeds. */
export async function enrolWithAny(
  { remoteAddresses, joinToken, availability }: JoinRequest,
  digest: string,
  csr: Uint8Array,
  {
    certificates,
    ...deps
  }: Pick<Enrolment, "clock" | "dialer"> & { readonly certificates: Certificates },
  signal: AbortSignal,
): Promise<EnrolmentResult> {
  let lastError: unknown;
  for (const remote of remoteAddresses) {
    const checkRoot = (pem: string): void => {
      if (digestText(certificates.rootDigest(pem)) === digest) return;
      throw new OperationalError(
        "failedPrecondition",
        `remote CA does not match fingerprint. Expected: ${digest}. The token belongs to another cluster, or ${remote} is not the expected manager`,
      );
    };
    try {
      return await enrol(
        { ...deps, remote, csr, token: joinToken, availability, checkRoot },
        signal,
      );
    } catch (error) {
      lastError = error;
    }
  }
  throw lastError;
}

/**
 * Retries while a reachable manager is unavailable, as during an election. Connection errors fail
 * immediately.
 */
function retryWhileUnavailable<T>(
  clock: Clock,
  signal: AbortSignal,
  call: () => Promise<T>,
): Promise<T> {
  const backoff = (error: unknown): number | undefined =>
    errorCodeOf(error) === "unavailable" && reasonOf(error) !== "unreachable"
      ? RETRY_MS
      : undefined;
  return retry({ clock, signal, backoff }, call);
}

async function fetchRoot(enrolment: Enrolment, signal: AbortSignal): Promise<string> {
  const channel = enrolment.dialer.anonymous(enrolment.remote);
  try {
    const { certificate } = await retryWhileUnavailable(enrolment.clock, signal, () =>
      withDeadline(enrolment.clock, CALL_MS, signal, (deadline) =>
        channel.unary(CAService.GetRootCACertificate, makeGetRootCACertificateRequest(), {
          signal: deadline,
        }),
      ),
    );
    return new TextDecoder().decode(certificate);
  } catch (error) {
    if (signal.aborted) throw error;
    throw new OperationalError(
      "unavailable",
      `No manager answers at ${enrolment.remote}: ${messageOf(error)}. Check the address, that the port is open and that skeind runs there`,
      { cause: error },
    );
  } finally {
    channel.close();
  }
}

async function requestCertificate(
  channel: Channel,
  { clock, token, csr, availability }: Enrolment,
  signal: AbortSignal,
): Promise<{ readonly nodeId: string; readonly certificatePem: string }> {
  const { nodeId } = await retryWhileUnavailable(clock, signal, () =>
    channel.unary(
      NodeCAService.IssueNodeCertificate,
      makeIssueNodeCertificateRequest({ csr, token, availability }),
      { signal },
    ),
  );
  for (;;) {
    const { status, certificate } = await retryWhileUnavailable(clock, signal, () =>
      channel.unary(
        NodeCAService.NodeCertificateStatus,
        makeNodeCertificateStatusRequest({ nodeId }),
        { signal },
      ),
    );
    const state = status?.state ?? IssuanceStatus_State.UNKNOWN;
    if (state === IssuanceStatus_State.FAILED) {
      throw new OperationalError(
        "failedPrecondition",
        `The cluster did not certify this node: ${status?.err ?? ""}`,
      );
    }
    if (state === IssuanceStatus_State.ISSUED && certificate) {
      return { nodeId, certificatePem: new TextDecoder().decode(certificate.certificate) };
    }
    // Avoids a busy loop if the server does not long-poll.
    await clock.sleep(RETRY_MS, signal);
  }
}

/** A manager's join is complete once it is a voter and knows the leader. */
export function isVoter({ manager, facts }: Member): boolean {
  const status = manager?.status();
  if (status?.leaderId === undefined) return false;
  return status.members.some(({ nodeId, learner }) => nodeId === facts.nodeId && !learner);
}
