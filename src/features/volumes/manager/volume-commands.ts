import { OperationalError, notLeading } from "../../../base/errors.ts";
import type {
  Conversion,
  ImportVolumeRequest,
  VolumeChunk,
  VolumeProgress,
} from "../../../model/generated/types.ts";
import { progressOf } from "../../../system/async/progress.ts";
import { childController, forwardAbort } from "../../../system/async/deadline.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { callerIdOf, serve, type CallContext, type Route } from "../../../system/rpc.ts";
import { VolumeOrdersService, VolumesService } from "../../../wire/generated/services.ts";
import type { Store } from "../../../manager/store/store.ts";
import { invalid } from "../../../manager/validation/refuse.ts";
import { onBehalfOf } from "../../../manager/control-api/control-deps.ts";
import { exportVolume, importVolume } from "./archives.ts";
import type { CommandCall, MoveToStandby } from "./command-call.ts";
import { convert } from "./convert.ts";
import { measureCopies, removeCopies, setHome } from "./copies.ts";
import { expireData } from "./expire-data.ts";
import { listLeftovers, removeLeftover } from "./leftovers.ts";
import { moveVolume } from "./move.ts";
import { OrderRelay } from "./order-relay.ts";
import { summaryIn } from "../../../manager/control-api/volumes.ts";
import { tidy } from "./tidy.ts";
import { VolumeLocks } from "./volume-locks.ts";
import { VolumeDrains } from "./volume-drains.ts";
import { copyVolume } from "./copy-volume.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { startPulls } from "./planned-pulls.ts";
import { changeForm } from "./forms.ts";

export interface VolumeCommandsDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Store;
  readonly managers: CommandCall["managers"];
  readonly moveToStandby?: MoveToStandby;
}

/** The `skein volume` commands that involve the nodes. They run on the leader, and end with its term. */
export class VolumeCommands {
  readonly #deps: VolumeCommandsDeps;
  readonly #drains = new VolumeDrains();
  #term: CommandCall | undefined;

  /** Called by managers on behalf of API users. */
  readonly clientRoutes: readonly Route[] = [
    serve(VolumesService.SetHome, (request, context) =>
      this.call(context, async (call) => {
        await setHome(call, request);
        return call.store.view((tx) => summaryIn(tx, request.name));
      }),
    ),
    serve(VolumesService.Measure, ({ name }, context) =>
      this.call(context, async (call) => ({ sizes: await measureCopies(call, name) })),
    ),
    serve(VolumesService.StartPulls, async ({ pulls }) => {
      startPulls(this.#leading(), pulls);
      return { pulls: [] };
    }),
    serve(VolumesService.Remove, (request, context) =>
      this.call(context, async (call) => ({ copies: await removeCopies(call, request) })),
    ),
    serve(VolumesService.ListLeftovers, (_request, context) =>
      this.call(context, async (call) => ({ leftovers: await listLeftovers(call) })),
    ),
    serve(VolumesService.RemoveLeftover, (request, context) =>
      this.call(context, (call) => removeLeftover(call, request)),
    ),
    serve(VolumesService.Move, (request, context) =>
      this.stream(context, (call) =>
        progressOf<VolumeProgress>((report) => moveVolume(call, request, report), call.signal),
      ),
    ),
    serve(VolumesService.Copy, (request, context) =>
      this.stream(context, (call) =>
        progressOf<VolumeProgress>((report) => copyVolume(call, request, report), call.signal),
      ),
    ),
    serve(VolumesService.Convert, (request, context) =>
      this.stream(context, (call) =>
        progressOf<Conversion>(
          (report) => (request.form === "" ? convert : changeForm)(call, request, report),
          call.signal,
        ),
      ),
    ),
    serve(VolumesService.Drain, ({ nodeId }, context) =>
      this.stream(context, (call) =>
        progressOf<VolumeProgress>(
          (report) => this.#drains.follow(call, nodeId, report),
          call.signal,
        ),
      ),
    ),
    serve(VolumesService.Export, (request, context) =>
      this.stream(context, (call) => exportVolume(call, request)),
    ),
    serve(VolumesService.Import, (messages, context) =>
      this.call(context, async (call) => {
        const rest = messages[Symbol.asyncIterator]();
        const first = await rest.next();
        const request = first.done === true ? invalid("name: it is required") : first.value;
        await importVolume(call, request, chunksOf(rest));
        return call.store.view((tx) => summaryIn(tx, request.name));
      }),
    ),
  ];

  readonly agentRoutes: readonly Route[] = [
    serve(VolumeOrdersService.Listen, (_request, context) =>
      this.#leading().relay.calls.listen(callerIdOf(context), context.signal),
    ),
    serve(VolumeOrdersService.Fetch, ({ orderId }, context) =>
      this.#leading().relay.fetch(callerIdOf(context), orderId),
    ),
    serve(VolumeOrdersService.Reply, async (replies, context) => {
      await this.#leading().relay.receive(callerIdOf(context), replies, context.signal);
      return {};
    }),
  ];

  constructor(deps: VolumeCommandsDeps) {
    this.#deps = deps;
  }

  /** Runs until `signal` aborts. At other times, calls fail with `unavailable`. */
  async run(
    signal: AbortSignal,
    ...loops: readonly ((term: CommandCall) => Promise<void>)[]
  ): Promise<void> {
    const { store } = this.#deps;
    const changed = new Wake();
    const lifetime = new AbortController();
    const relay = new OrderRelay(this.#deps);
    const locks = new VolumeLocks(() => changed.set());
    const update: CommandCall["update"] = (change) => store.update(change);
    const term = { ...this.#deps, relay, locks, update, signal: lifetime.signal };
    this.#term = term;
    try {
      await runConcurrently(signal, [
        (inner) => tidy({ ...term, signal: inner }, changed),
        (inner) => expireData({ ...term, signal: inner }),
        (inner) => this.#drains.run({ ...term, signal: inner }),
        ...loops.map((loop) => (inner: AbortSignal) => loop({ ...term, signal: inner })),
      ]);
    } finally {
      this.#term = undefined;
      lifetime.abort(notLeading());
      relay.calls.close(term.clock);
    }
  }

  get relay(): OrderRelay {
    return this.#leading().relay;
  }

  #leading(): CommandCall {
    if (!this.#term) throw notLeading();
    return this.#term;
  }

  async call<T>(context: CallContext, command: (call: CommandCall) => Promise<T>): Promise<T> {
    const { call, end } = this.#begin(context);
    return command(call).finally(end);
  }

  async *stream<T>(
    context: CallContext,
    command: (call: CommandCall) => AsyncIterable<T>,
  ): AsyncGenerator<T> {
    const { call, end } = this.#begin(context);
    try {
      yield* command(call);
    } finally {
      end();
    }
  }

  #begin(context: CallContext): { readonly call: CommandCall; readonly end: () => void } {
    const term = this.#leading();
    const { controller, release } = childController(term.signal);
    const detach = forwardAbort(context.signal, controller);
    const update: CommandCall["update"] = (change) =>
      this.#deps.store.update(change, onBehalfOf(context));
    const end = (): void => {
      controller.abort(new OperationalError("cancelled", "The command has ended"));
      release();
      detach();
    };
    return { call: { ...term, update, signal: controller.signal }, end };
  }
}

async function* chunksOf(
  messages: AsyncIterator<ImportVolumeRequest>,
): AsyncGenerator<VolumeChunk> {
  for (let next = await messages.next(); next.done !== true; next = await messages.next())
    if (next.value.chunk) yield next.value.chunk;
}
