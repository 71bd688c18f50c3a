import { listenersOf } from "../../api/access/listener.ts";
import type { ApiServer } from "../../api/server.ts";
import { errnoOf, messageOf, OperationalError } from "../../base/errors.ts";
import { portOf } from "../../base/notation/host-port.ts";
import { LABELS } from "../../model/labels/table.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import type { Daemon } from "../daemon.ts";

/** Interval of attempts while another program has the port. */
const RETRY_MS = 3_000;

interface TokenPortDeps extends Pick<Context, "clock" | "log"> {
  readonly daemon: Daemon;
  readonly api: ApiServer;
  /** The values of `--host`. */
  readonly hosts: readonly string[];
}

/** Serves the cluster's port for tokens while this node is a manager. Resolves after `signal` aborts. */
export async function serveTokenPort(deps: TokenPortDeps, signal: AbortSignal): Promise<void> {
  const { daemon, clock, log } = deps;
  const changed = new Wake();
  const unwatch = daemon.settings.listen(() => changed.set());
  const warning = new RepeatedWarning(log, "cannot open the port for tokens");
  let open: { readonly port: number; readonly close: () => void } | undefined;
  while (!signal.aborted) {
    const port = wantedPort(deps);
    let failure: string | undefined;
    if (open?.port !== port) {
      open?.close();
      open = undefined;
      try {
        if (port !== undefined) open = { port, close: await listen(deps, port) };
      } catch (error) {
        failure = messageOf(error);
      }
    }
    if (failure === undefined) warning.succeeded();
    else warning.failed(failure);
    report(daemon, failure);
    await changed.wait(signal, failure === undefined ? undefined : { clock, ms: RETRY_MS });
  }
  unwatch();
}

function report({ member }: Daemon, failure: string | undefined): void {
  if (!member || member.tokenPortFailure === failure) return;
  member.tokenPortFailure = failure;
  member.descriptionChanged.set();
}

/** A listener of the host's own configuration keeps its port, with its address and role. */
function wantedPort({ daemon, hosts }: TokenPortDeps): number | undefined {
  const port = LABELS.tokenPort.read(daemon.settings.labels);
  const isConfigured = listenersOf(hosts).some(
    ({ needsToken, address }) => needsToken && address.endsWith(`:${port}`),
  );
  return port === 0 || isConfigured ? undefined : port;
}

async function listen({ api, daemon }: TokenPortDeps, port: number): Promise<() => void> {
  // After a restart, this listener could otherwise take the port before the manager does.
  if (portOf(daemon.member?.state.listenAddress ?? "") === String(port))
    throw new OperationalError("failedPrecondition", `Port ${port} is the one for other nodes`);
  const on = (host: string): Promise<() => void> =>
    api.add({ address: `tcp://${host}:${port}`, role: "admin", needsToken: true });
  return on("[::]").catch((error: unknown) => {
    if (errnoOf((error as Error).cause) === "EADDRINUSE") throw error;
    return on("0.0.0.0"); // The host has no IPv6.
  });
}
