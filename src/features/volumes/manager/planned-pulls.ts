import { invalid } from "../../../manager/validation/refuse.ts";
import type { PlannedPull } from "../../../model/generated/types.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { CommandCall } from "./command-call.ts";

const MAX_PULLS = 500;
/** Leaves room for the orders of a failover. The tasks pull the other images themselves. */
const MAX_PULLS_PER_NODE = 8;
const LIMIT_MS = 600_000;

/** The pulls end with the term. Skips nodes that are already pulling, so that requests cannot pile up. */
export function startPulls(term: CommandCall, pulls: readonly PlannedPull[]): void {
  const { store, relay, clock, log, signal } = term;
  if (pulls.length > MAX_PULLS) invalid(`Pulls: at most ${MAX_PULLS}`);
  // A tag could replace an image that the node's other containers use.
  if (pulls.some(({ image }) => !image.includes("@"))) invalid("Image: add its digest");
  for (const id of new Set(pulls.map(({ nodeId }) => nodeId))) {
    const node = store.view((tx) => tx.nodes.get(id));
    if (!node || relay.waitedMs(id, ({ action }) => action === "pull") > 0) continue;
    const logins = new Map(
      pulls.flatMap((each) => (each.nodeId === id ? [[each.image, each.registryAuth]] : [])),
    );
    for (const [image, login] of [...logins].slice(0, MAX_PULLS_PER_NODE))
      withDeadline(clock, LIMIT_MS, signal, (inner) =>
        relay.call(node, { action: "pull", images: { [image]: login } }, inner),
      ).catch((error: unknown) => log.debug("cannot pull an image early", { image, error }));
  }
}
