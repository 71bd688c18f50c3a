import { OperationalError } from "../../base/errors.ts";
import {
  makeAlertOutcome,
  type AlertOutcome,
  type AlertRequest,
} from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../model/node/features.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { AlertsService } from "../../wire/generated/services.ts";
import type { ManagerDeps } from "../manager/manager-deps.ts";

/** The most managers that try one request. */
export const MAX_ATTEMPTS = 5;
/** Added to a request's timeout, for the call to another manager. */
export const DETOUR_MS = 1000;
/** No response, or a refusal that may depend on the sender's address. */
const SENDER_FAULTS = [0, 403];

type Deps = Pick<
  ManagerDeps,
  "clock" | "log" | "store" | "raft" | "dialer" | "nodeId" | "sendAlert"
>;

/** Sends a request to an outside URL from this manager, or else from another one. */
export class AlertSender {
  readonly #deps: Deps;
  /** The manager that last succeeded goes first, so that only one post waits for a timeout. */
  #preferredId: string;

  readonly route: Route = serve(AlertsService.Send, (request, { signal }) =>
    this.#sendHere(request, signal),
  );

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#preferredId = deps.nodeId;
  }

  async send(
    request: AlertRequest,
    signal: AbortSignal,
    attempts = MAX_ATTEMPTS,
  ): Promise<AlertOutcome> {
    let failure: AlertOutcome | undefined;
    for (const { nodeId, address } of this.#senders().slice(0, attempts)) {
      const outcome = await (nodeId === this.#deps.nodeId
        ? this.#sendHere(request, signal)
        : this.#sendFrom(address, request, signal));
      signal.throwIfAborted();
      if (outcome && !SENDER_FAULTS.includes(outcome.status)) {
        // After a refusal, the next request begins here again.
        this.#preferredId = outcome.error === "" ? nodeId : this.#deps.nodeId;
        if (failure && outcome.error === "")
          this.#deps.log.info("another manager sent an alert", { nodeId, reason: failure.error });
        return outcome;
      }
      failure ??= outcome;
    }
    return failure ?? makeAlertOutcome({ error: "no manager could send it" });
  }

  #senders(): readonly { readonly nodeId: string; readonly address: string }[] {
    const { raft, store, nodeId: ownId } = this.#deps;
    const others = raft.status().members.filter(({ nodeId }) => {
      const node = store.view((tx) => tx.nodes.get(nodeId));
      return nodeId !== ownId && !isDown(node) && hasFeature(node, FEATURES.alerts);
    });
    const rank = (nodeId: string): number => Number(nodeId !== this.#preferredId);
    return [{ nodeId: ownId, address: "" }, ...others].sort(
      (a, b) => rank(a.nodeId) - rank(b.nodeId),
    );
  }

  async #sendHere(request: AlertRequest, parent: AbortSignal): Promise<AlertOutcome> {
    const { clock, sendAlert } = this.#deps;
    if (!sendAlert) return makeAlertOutcome({ error: "this manager sends no alerts" });
    return withDeadline(clock, request.timeoutMs, parent, (signal) => sendAlert(request, signal));
  }

  /** Returns undefined if that manager does not answer. */
  async #sendFrom(
    address: string,
    request: AlertRequest,
    parent: AbortSignal,
  ): Promise<AlertOutcome | undefined> {
    const channel = this.#deps.dialer.certified(address);
    try {
      return await withDeadline(this.#deps.clock, request.timeoutMs + DETOUR_MS, parent, (signal) =>
        channel.unary(AlertsService.Send, request, { signal }),
      );
    } catch (error) {
      if (error instanceof OperationalError) return undefined;
      throw error;
    } finally {
      channel.close();
    }
  }
}
