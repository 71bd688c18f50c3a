import { OperationalError } from "../../base/errors.ts";
import {
  IssuanceStatus_State,
  makeIssueNodeCertificateRequest,
  makeNodeCertificateStatusRequest,
  type Node,
  type NodeRole,
  type RootCA,
} from "../../model/generated/types.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { isPremature, type CertificateInfo } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { NodeCAService } from "../../wire/generated/services.ts";
import { renewalInMs, renewalRetryInMs } from "../../worker/task/renewal.ts";
import { backdateCredentials, hasPrematureCredentials } from "./premature-credentials.ts";

export interface RenewerDeps extends Context {
  /** Dials any manager. The renewer closes the channel. */
  readonly dial: () => Channel;
  /** Channel of the open session, if any. It also works with a certificate that is not valid yet. */
  readonly session: () => Channel | undefined;
  /** The cluster's roots with their keys, if this node's manager has them. */
  readonly roots: () => RootCA | undefined;
  /** Makes new credentials durable. */
  readonly save: (credentials: NodeCredentials) => Promise<void>;
  /** Called after the credentials have been replaced. */
  readonly onRenewed: () => void;
}

/**
 * Retry interval after a role change: the node cannot take on its role without a new certificate.
 */
const URGENT_RETRY_MS = 2_000;
const RENEWAL_MS = 15_000;
/** If the leader's clock is far behind this node's, each new certificate is due at once. */
const MIN_INTERVAL_MS = 60_000;
/** Node.js timers overflow after 24.8 days. */
const MAX_SLEEP_MS = 86_400_000;

/**
 * Renews this node's certificate before it expires, when the cluster requests it, and when the
 * node's role changes. Source: swarmkit ca/renewer.go.
 */
export class CertificateRenewer {
  readonly #deps: RenewerDeps;
  readonly #wake = new Wake();
  #credentials: NodeCredentials;
  #facts: CertificateInfo;
  #isRenewalRequested = false;
  /** Root certificate received from a manager but not yet adopted. */
  #pendingRoot: string | undefined;
  /** Role in the latest session message. */
  #role: NodeRole | undefined;

  constructor(deps: RenewerDeps, credentials: NodeCredentials, facts: CertificateInfo) {
    this.#deps = deps;
    this.#credentials = credentials;
    this.#facts = facts;
  }

  get credentials(): NodeCredentials {
    return this.#credentials;
  }

  get facts(): CertificateInfo {
    return this.#facts;
  }

  /** Checks for a role change, a rotation request or a new root certificate (PEM). */
  onSessionMessage(node: Node | undefined, root = ""): void {
    if (root !== "" && root !== this.#credentials.root) {
      this.#pendingRoot = root;
      this.#wake.set();
    }
    if (!node) return;
    const state = node.certificate?.status?.state;
    this.#role = node.role;
    if (!this.#hasRoleChanged() && state !== IssuanceStatus_State.ROTATE) return;
    this.#isRenewalRequested = true;
    this.#wake.set();
  }

  /** A manager without a session may have to repair its certificate itself. */
  onSessionError(): void {
    if (this.#isPremature()) this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, entropy, log } = this.#deps;
    const prng = entropy.prng();
    let failures = 0;
    let isUrgent = false;
    let renewAtMs = clock.wallMs() + renewalInMs(this.#facts, clock.wallMs(), prng.unit());
    while (!signal.aborted) {
      const isRepairing = this.#pendingRoot !== undefined || this.#isPremature();
      const maxWaitMs = isRepairing ? URGENT_RETRY_MS : MAX_SLEEP_MS;
      const waitMs = Math.min(maxWaitMs, Math.max(0, renewAtMs - clock.wallMs()));
      await this.#wake.wait(signal, { clock, ms: waitMs });
      await this.#adoptPendingRoot();
      if (this.#isPremature()) await this.#backdate();
      if (signal.aborted || (!this.#isRenewalRequested && clock.wallMs() < renewAtMs)) continue;
      isUrgent ||= this.#isRenewalRequested;
      try {
        // A leader whose clock is behind this node's refuses a new connection, too.
        await this.#renew(this.#isPremature() || failures % 2 === 1, signal);
        failures = 0;
        isUrgent = false;
        // The role may have changed again during the renewal.
        renewAtMs =
          clock.wallMs() +
          (this.#hasRoleChanged()
            ? URGENT_RETRY_MS
            : Math.max(MIN_INTERVAL_MS, renewalInMs(this.#facts, clock.wallMs(), prng.unit())));
        log.info("certificate renewed", { nodeId: this.#facts.nodeId });
      } catch (error) {
        if (signal.aborted) return;
        failures++;
        const maxDelayMs = isUrgent ? URGENT_RETRY_MS : Infinity;
        const retryInMs = Math.min(maxDelayMs, renewalRetryInMs(failures));
        renewAtMs = clock.wallMs() + retryInMs;
        log.warn("certificate not renewed", { error, retryInMs });
      }
      this.#isRenewalRequested = false;
    }
  }

  /** Trusts the new root certificate if it verifies this node's own certificate. */
  async #adoptPendingRoot(): Promise<void> {
    const root = this.#pendingRoot;
    if (root === undefined) return;
    const { log, certificates } = this.#deps;
    try {
      const facts = await certificates.inspect(this.#credentials.certificate, root);
      await this.#adopt({ ...this.#credentials, root }, facts);
      this.#pendingRoot = undefined;
      log.info("trusting the cluster's new root certificate", { nodeId: facts.nodeId });
    } catch (error) {
      log.warn("cannot trust the cluster's new root certificate yet", { error });
    }
  }

  #isPremature(): boolean {
    return hasPrematureCredentials(this.#deps, this.#credentials);
  }

  /** Needs no leader: managers with such certificates cannot connect to elect one. */
  async #backdate(): Promise<void> {
    const { log, certificates, roots } = this.#deps;
    try {
      const credentials = await backdateCredentials(this.#deps, this.#credentials, roots());
      if (!credentials) return;
      const facts = await certificates.inspect(credentials.certificate, credentials.root);
      await this.#adopt(credentials, facts);
      log.warn("certificate was dated in the future, signed it again", { nodeId: facts.nodeId });
    } catch (error) {
      log.warn("cannot sign this node's certificate again", { error });
    }
  }

  #hasRoleChanged(): boolean {
    return this.#role !== undefined && this.#role !== this.#facts.role;
  }

  async #renew(prefersSession: boolean, signal: AbortSignal): Promise<void> {
    const { clock, certificates, dial } = this.#deps;
    const { csr, key } = await certificates.createRequest();
    const session = prefersSession ? this.#deps.session() : undefined;
    const channel = session ?? dial();
    try {
      const certificate = await withDeadline(clock, RENEWAL_MS, signal, (deadline) =>
        this.#issue(channel, csr, deadline),
      );
      // A root that is not valid yet verifies nothing, so both are replaced together.
      const { root } = this.#credentials;
      const isUsable = !isPremature(certificates.validityOf(root), clock.wallMs());
      const credentials = { root: isUsable ? root : (this.#pendingRoot ?? root), certificate, key };
      const facts = await certificates.inspect(certificate, credentials.root);
      await this.#adopt(credentials, facts);
    } finally {
      if (!session) channel.close();
    }
  }

  async #adopt(credentials: NodeCredentials, facts: CertificateInfo): Promise<void> {
    await this.#deps.save(credentials);
    this.#credentials = credentials;
    this.#facts = facts;
    this.#deps.onRenewed();
  }

  async #issue(channel: Channel, csr: Uint8Array, signal: AbortSignal): Promise<string> {
    const { nodeId } = await channel.unary(
      NodeCAService.IssueNodeCertificate,
      makeIssueNodeCertificateRequest({ csr }),
      { signal },
    );
    for (;;) {
      const { status, certificate } = await channel.unary(
        NodeCAService.NodeCertificateStatus,
        makeNodeCertificateStatusRequest({ nodeId }),
        { signal },
      );
      if (status?.state === IssuanceStatus_State.FAILED) {
        throw new OperationalError("failedPrecondition", `The cluster refused: ${status.err}`);
      }
      if (status?.state === IssuanceStatus_State.ISSUED && certificate) {
        return new TextDecoder().decode(certificate.certificate);
      }
      await this.#deps.clock.sleep(100, signal); // Avoids a busy loop if the server does not long-poll.
    }
  }
}
