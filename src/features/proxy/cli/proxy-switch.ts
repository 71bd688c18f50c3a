import { LABELS } from "../../../model/labels/table.ts";
import { clusterGatesFor } from "../../../model/node/feature-gate.ts";
import { PUBLISHED_PORTS } from "../../../model/proxy/proxy-service.ts";
import { hasRefusedContact } from "../../../model/proxy/settings.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { ExitError } from "../../../cli/exit.ts";
import { findTakenPorts, type FreedPorts } from "../../../cli/prompts/taken-ports.ts";
import { checkGateSupport } from "../../../cli/spec/feature-support.ts";
import { updateSwarm } from "../../../cli/client/update-swarm.ts";
import { readProxyStatus } from "./proxy-status.ts";

const POLL_MS = 250;
export const PROXY_TIMEOUT_NS = 600e9;
export const PROXY_ON = { [LABELS.proxy.key]: "on" };

/** Describes the hosts' programs whose ports the proxy would take. Returns "" if there are none. */
export async function describeDisplaced(
  context: CommandContext,
  freed?: FreedPorts,
): Promise<string> {
  const Ports = Object.values(PUBLISHED_PORTS).map(
    (port) =>
      ({ Protocol: "tcp", PublishMode: "ingress", PublishedPort: port, TargetPort: port }) as const,
  );
  const taken = await findTakenPorts(context, { EndpointSpec: { Ports } }, freed);
  return taken.map((text) => `The proxy's ${text}.`).join(" ");
}

export async function changeLabels(context: CommandContext, changes: object): Promise<void> {
  const swarm = await context.client.get<Swarm>("/swarm");
  const labels = labelsAfter(swarm, changes);
  await checkGateSupport(context.client, clusterGatesFor(labels, swarm.Spec.Labels ?? {}));
  await updateSwarm(context, swarm.Version, { ...swarm.Spec, Labels: labels });
  if (LABELS.acmeEmail.key in changes && hasRefusedContact(labels))
    context.stderr.write(
      "WARNING: --email is ignored, because Let's Encrypt refuses example domains. Use your own address, or none\n",
    );
}

/** A value other than a string removes the label. */
export function labelsAfter({ Spec: spec }: Swarm, changes: object): Record<string, string> {
  const labels = Object.entries<unknown>({ ...spec.Labels, ...changes }).flatMap(([key, value]) =>
    typeof value === "string" ? [[key, value] as const] : [],
  );
  return Object.fromEntries(labels);
}

/** Prints the progress, and returns the final summary. */
export async function untilRunning(context: CommandContext, timeoutMs: number): Promise<string> {
  const endMs = context.clock.monotonicMs() + timeoutMs;
  let shown = "";
  for (;;) {
    const { State, Summary, Problems } = await readProxyStatus(context);
    if (State === "running") return Summary;
    if (State !== "updating") {
      throw new ExitError(Problems[0] ?? Summary);
    }
    if (context.clock.monotonicMs() > endMs) {
      throw new ExitError(`${Summary} It continues: run 'skein explain skein-proxy'.`);
    }
    if (Summary !== shown) context.stderr.write(`${Summary}\n`);
    shown = Summary;
    await pause(context);
  }
}

export async function pause({ clock, interrupt }: CommandContext): Promise<void> {
  await clock.sleep(POLL_MS, interrupt);
  interrupt.throwIfAborted();
}
