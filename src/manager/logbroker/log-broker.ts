import { makePublishLogsResponse } from "../../model/generated/types.ts";
import { TermState } from "../../system/async/term-state.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { LogBrokerService, LogsService } from "../../wire/generated/services.ts";
import { LeadingBroker, type LogBrokerDeps } from "./leading-broker.ts";

/** Forwards log subscriptions from readers to agents, and log messages back to readers. */
export interface LogBroker {
  readonly readerRoutes: readonly Route[];
  readonly agentRoutes: readonly Route[];
  /** Follows one task on the leader. Ends without an error if the node reconnects, or `signal` aborts. */
  readonly tap: LeadingBroker["tap"];
  /** Runs until `signal` aborts. At other times, calls fail with `unavailable`. */
  run(signal: AbortSignal): Promise<void>;
}

/** Source of the protocol: swarmkit manager/logbroker. */
export function createLogBroker(deps: LogBrokerDeps): LogBroker {
  const term = new TermState<LeadingBroker>();
  return {
    readerRoutes: [
      serve(LogsService.SubscribeLogs, (request, { signal }) =>
        term.current().subscribe(request, signal),
      ),
    ],
    agentRoutes: [
      serve(LogBrokerService.ListenSubscriptions, (_request, context) =>
        term.current().listen(callerIdOf(context), context.signal),
      ),
      serve(LogBrokerService.PublishLogs, async (messages, context) => {
        await term.current().publish(callerIdOf(context), messages, context.signal);
        return makePublishLogsResponse();
      }),
    ],
    tap: (...call) => term.current().tap(...call),
    run: (signal) => term.run(new LeadingBroker(deps, signal), signal),
  };
}
