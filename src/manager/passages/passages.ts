import { OperationalError } from "../../base/errors.ts";
import {
  makePassageBytes,
  makePassageEnd,
  type PassageBytes,
  type PassageEnd,
} from "../../model/generated/types.ts";
import { splitFirst } from "../../system/async/streams.ts";
import { TermState } from "../../system/async/term-state.ts";
import { callerIdOf, serve, type CallContext, type Route } from "../../system/rpc.ts";
import { PassagesService } from "../../wire/generated/services.ts";
import { LeadingPassages, type PassagesDeps } from "./leading-passages.ts";
import type { Passage } from "./passage.ts";

/** Relays requests from managers to containers on other nodes. */
export interface Passages {
  /** Called by managers on behalf of API users. */
  readonly openerRoutes: readonly Route[];
  /** Called by the agent of the container's node. */
  readonly agentRoutes: readonly Route[];
  /** Runs until `signal` aborts. At other times, calls fail with `unavailable`. */
  run(signal: AbortSignal): Promise<void>;
}

export function createPassages(deps: PassagesDeps): Passages {
  const term = new TermState<LeadingPassages>();
  return {
    openerRoutes: [
      serve(PassagesService.Open, (request, context) => term.current().open(request, context)),
      serve(PassagesService.Send, (messages, context) =>
        write("send", messages, context, (id) => term.current().ofManager(id, callerIdOf(context))),
      ),
    ],
    agentRoutes: [
      serve(PassagesService.Listen, (_request, context) =>
        term.current().listen(callerIdOf(context), context.signal),
      ),
      serve(PassagesService.Receive, async function* ({ passageId, refusal }, context) {
        const passage = term.current().ofNode(passageId, callerIdOf(context));
        if (refusal !== "") passage.fail(new OperationalError("permissionDenied", refusal));
        for await (const data of passage.read("receive", context.signal)) {
          yield makePassageBytes({ data });
        }
      }),
      serve(PassagesService.Answer, (messages, context) =>
        write("answer", messages, context, (id) => term.current().ofNode(id, callerIdOf(context))),
      ),
    ],
    run: (signal) => term.run(new LeadingPassages(deps), signal),
  };
}

/** Forwards a client stream. Its first message identifies the passage. */
async function write(
  end: "send" | "answer",
  messages: AsyncIterable<PassageBytes>,
  context: CallContext,
  find: (passageId: string) => Passage,
): Promise<PassageEnd> {
  const [first, rest] = await splitFirst(messages);
  if (!first) {
    throw new OperationalError("invalidArgument", "The first message must name its passage");
  }
  await find(first.passageId).write(end, rest, context.signal);
  return makePassageEnd();
}
