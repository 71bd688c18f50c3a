import grpc from "@grpc/grpc-js";
import { OperationalError } from "../../base/errors.ts";
import {
  NodeRole,
  type CallStart,
  type CallStatus,
  type RequestFrame,
  type ResponseFrame,
} from "../../model/generated/types.ts";
import type { TurnLimit } from "../../system/async/pacing.ts";
import type {
  Codec,
  Metadata,
  Route,
  ServerStreamHandler,
  UnaryHandler,
} from "../../system/rpc.ts";
import { NO_BYTES, asBuffer } from "../../wire/runtime.ts";
import { admit, revocationError, type Peer } from "../authorize.ts";
import { DISCONNECTED, failureOf } from "../server/lazy-abort-controller.ts";
import { dialableAddress } from "../server/peers.ts";
import { stopsOf, textOf, type ServerState } from "../server/serve.ts";
import { callStatusOf, grpcStatusOf } from "../status.ts";
import { Outbox } from "./outbox.ts";
import { CHUNK_BYTES, MAX_FRAMES, MULTIPLEX_PATH, REQUESTS, RESPONSES } from "./protocol.ts";
import { ServedCall } from "./served-call.ts";

export interface MultiplexState extends ServerState {
  /** By path. */
  readonly routes: ReadonlyMap<string, Route>;
  /** Spread bursts of calls over several turns, so that Raft's messages are read in between. */
  readonly startLimits: Readonly<Record<"unary" | "serverStream", TurnLimit>>;
}

/** Reading pauses while this many calls wait to start, or frames for a peer that does not read. */
const MAX_QUEUED = 2048;

const OPEN = { path: MULTIPLEX_PATH, authorized: [NodeRole.WORKER, NodeRole.MANAGER] };
const OK: CallStatus = { code: 0, details: "", reason: "" };

export function serveMultiplexed(server: grpc.Server, state: MultiplexState): void {
  const serve: grpc.handleBidiStreamingCall<Buffer, Buffer> = (stream) =>
    new MultiplexServer(stream, state).serve();
  server.register(MULTIPLEX_PATH, serve, asBuffer, asBuffer, "bidi");
}

/** The server's end of one multiplexed stream. */
class MultiplexServer {
  readonly #stream: grpc.ServerDuplexStream<Buffer, Buffer>;
  readonly #state: MultiplexState;
  readonly #metadata: Metadata;
  readonly #identify: () => Peer;
  readonly #outbox: Outbox<ResponseFrame>;
  /** Calls stay here until their status is written. */
  readonly #calls = new Map<number, ServedCall>();
  #startingCount = 0;
  #isEnded = false;

  constructor(stream: grpc.ServerDuplexStream<Buffer, Buffer>, state: MultiplexState) {
    this.#stream = stream;
    this.#state = state;
    this.#metadata = textOf(stream.metadata);
    this.#identify = state.peers.identifierOf(stream, dialableAddress(stream.getPeer()));
    this.#outbox = new Outbox(
      (frames, onWritten) => {
        if (!this.#isEnded) stream.write(asBuffer(RESPONSES.encode({ frames })), onWritten);
        this.#applyBackpressure();
      },
      ({ chunk }) => chunk.length,
    );
  }

  /** Serves calls until the peer disconnects or the server stops. */
  serve(): void {
    const { stopping, rechecks, unaryAborts } = this.#state;
    this.#stream.on("data", (bytes: Buffer) => this.#onMessage(bytes));
    // A client that half-closes can neither grant credit nor cancel.
    this.#stream.on("end", this.#disconnect);
    this.#stream.on("cancelled", this.#disconnect);
    stopsOf(stopping).add(this.#stop);
    rechecks.add(this.#recheck);
    unaryAborts?.add(this.#disconnect);
    if (this.#stream.cancelled) this.#end(DISCONNECTED);
    else if (stopping.aborted) this.#stop();
    else this.#recheck();
    if (this.#isEnded) return;
    this.#stream.sendMetadata(new grpc.Metadata());
    this.#outbox.open();
  }

  readonly #disconnect = (): void => this.#end(DISCONNECTED);

  /** Unary calls may finish during the shutdown grace period. */
  readonly #stop = (): void => {
    const reason = this.#state.stopping.reason as Error;
    for (const call of this.#calls.values()) if (call.isStream) call.abort(reason);
    if (this.#calls.size === 0) this.#end(reason);
  };

  readonly #recheck = (): void => {
    try {
      admit(OPEN, this.#identify(), this.#metadata, this.#state.rule);
      for (const call of this.#calls.values()) call.recheck?.();
    } catch (error) {
      this.#end(error);
    }
  };

  #end(error: unknown): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const { stopping, rechecks, unaryAborts, log } = this.#state;
    stopsOf(stopping).delete(this.#stop);
    rechecks.delete(this.#recheck);
    unaryAborts?.delete(this.#disconnect);
    for (const callId of this.#calls.keys()) this.#cancel(callId);
    if (!this.#stream.cancelled)
      this.#stream.emit("error", grpcStatusOf(callStatusOf(error, this.#stream.getPath(), log)));
  }

  #cancel(callId: number): void {
    const call = this.#calls.get(callId);
    const { cancelLimit } = this.#state;
    const isOpenStream = call?.recheck !== undefined;
    if (isOpenStream && cancelLimit) void cancelLimit.wait().then(() => call.abort(DISCONNECTED));
    else call?.abort(DISCONNECTED);
  }

  #onMessage(bytes: Buffer): void {
    if (this.#isEnded) return;
    try {
      const { frames } = REQUESTS.decode(bytes);
      if (frames.length > MAX_FRAMES) {
        const text = `A message has ${frames.length} frames, and at most ${MAX_FRAMES} are allowed`;
        throw new OperationalError("invalidArgument", text);
      }
      for (const frame of frames) this.#onFrame(frame);
    } catch (error) {
      this.#end(error);
    }
    this.#applyBackpressure();
  }

  #applyBackpressure(): void {
    if (this.#startingCount + this.#outbox.length >= MAX_QUEUED) this.#stream.pause();
    else if (this.#stream.isPaused()) this.#stream.resume();
  }

  #onFrame({ callId, call: start, credit, cancel }: RequestFrame): void {
    if (credit !== undefined) this.#calls.get(callId)?.grant(credit);
    if (cancel === true) this.#cancel(callId);
    if (start === undefined) return;
    const { path, metadata, request } = start;
    if (this.#calls.has(callId))
      throw new OperationalError("invalidArgument", `The call id ${callId} is already in use`);
    const route = this.#state.routes.get(path);
    const call = new ServedCall(callId, route?.method.kind === "serverStream");
    this.#calls.set(callId, call);
    // A stream lives for days, and a view would retain a pooled buffer of up to 64 KiB.
    const owned = call.isStream ? { path, metadata, request: new Uint8Array(request) } : start;
    this.#run(call, route, owned).then(
      (last) => this.#finish(call, last, OK),
      (error: unknown) => {
        const failure = failureOf(error, call.reason);
        this.#finish(call, undefined, callStatusOf(failure, path, this.#state.log));
      },
    );
  }

  /** Returns the last chunk of a unary response, which shares a frame with the status. */
  async #run(
    call: ServedCall,
    route: Route | undefined,
    start: CallStart,
  ): Promise<Uint8Array | undefined> {
    const { rule, stopping, startLimits } = this.#state;
    stopping.throwIfAborted();
    if (route === undefined || route.method.kind === "clientStream")
      throw new OperationalError("unimplemented", `Unknown method ${start.path}`);
    const { method, handler } = route;
    this.#startingCount++;
    await startLimits[route.method.kind].wait(call);
    this.#startingCount--;
    this.#applyBackpressure();
    call.throwIfAborted();
    const peer = this.#identify();
    const isEmpty = Object.keys(start.metadata).length === 0;
    const metadata = isEmpty ? this.#metadata : { ...this.#metadata, ...start.metadata };
    const { caller, remoteAddress, forwardedBy } = admit(method, peer, metadata, rule);
    const context = { caller, remoteAddress, forwardedBy, metadata, signal: call };
    const request = method.request.decode(start.request);
    // The casts are safe: a route's handler always matches its method's kind.
    if (!call.isStream) {
      const response = await (handler as UnaryHandler<unknown, unknown>)(request, context);
      return this.#sendLeadingChunks(call, method.response.encode(response));
    }
    call.recheck = () => {
      const reason = revocationError(method, peer, metadata, rule);
      if (reason) call.abort(reason);
    };
    const messages = (handler as ServerStreamHandler<unknown, unknown>)(request, context);
    for await (const message of messages) await this.#sendMessage(call, method.response, message);
    call.throwIfAborted(); // An aborted handler may return without throwing.
    return undefined;
  }

  /** Separate from the stream's loop, whose frame would retain the bytes until the next message. */
  async #sendMessage(call: ServedCall, codec: Codec<unknown>, message: unknown): Promise<void> {
    const last = await this.#sendLeadingChunks(call, codec.encode(message));
    await this.#send(call, last, true);
    await call.useCredit();
  }

  /** Returns the last chunk. Waits for each write, so that other calls' frames get in between. */
  async #sendLeadingChunks(call: ServedCall, bytes: Uint8Array): Promise<Uint8Array> {
    let from = 0;
    for (; bytes.length - from > CHUNK_BYTES; from += CHUNK_BYTES)
      await this.#send(call, bytes.subarray(from, from + CHUNK_BYTES), false);
    return from === 0 ? bytes : bytes.subarray(from);
  }

  #send(call: ServedCall, chunk: Uint8Array, endsMessage: boolean): Promise<void> {
    return call.until((done) => this.#outbox.add({ callId: call.id, chunk, endsMessage }, done));
  }

  #finish({ id }: ServedCall, last: Uint8Array | undefined, status: CallStatus): void {
    if (this.#isEnded) return;
    const frame = { callId: id, chunk: last ?? NO_BYTES, endsMessage: last !== undefined, status };
    this.#outbox.add(frame, () => {
      this.#calls.delete(id);
      if (this.#calls.size === 0 && this.#state.stopping.aborted) this.#stop();
    });
  }
}
