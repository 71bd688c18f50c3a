import grpc from "@grpc/grpc-js";
import type { CallOptions, ClientStream, Codec, Method } from "../../system/rpc.ts";
import { asBuffer } from "../../wire/runtime.ts";
import { cancelByReset } from "./cancelling.ts";
import { limitConnecting } from "./connecting.ts";
import { cancelledBy } from "./failures.ts";
import { closedError, type PeerClient } from "./peer-client.ts";

cancelByReset();
limitConnecting();

export async function callUnary<Request, Response>(
  peer: PeerClient,
  method: Method<Request, Response>,
  request: Request,
  options: CallOptions,
): Promise<Response> {
  if (peer.isClosed) throw closedError();
  return new Promise((resolve, reject) => {
    const call = peer.client.makeUnaryRequest(
      method.path,
      toBuffer(method.request),
      fromBuffer(method.response),
      request,
      metadataOf(options),
      {},
      (error, response) => {
        release();
        if (error) reject(peer.errorOf(error, options.signal));
        else resolve(response as Response);
      },
    );
    const release = peer.watch(call, options.signal);
  });
}

export async function* readStream<Request, Response>(
  peer: PeerClient,
  method: Method<Request, Response>,
  request: Request,
  options: CallOptions,
): AsyncGenerator<Response> {
  if (peer.isClosed) throw closedError();
  const call = peer.client.makeServerStreamRequest(
    method.path,
    toBuffer(method.request),
    fromBuffer(method.response),
    request,
    metadataOf(options),
  );
  const release = peer.watch(call, options.signal);
  try {
    for await (const message of call) yield message as Response;
  } catch (error) {
    throw peer.errorOf(error, options.signal);
  } finally {
    release();
    call.cancel();
  }
}

export function writeStream<Request, Response>(
  peer: PeerClient,
  method: Method<Request, Response>,
  options: CallOptions,
): ClientStream<Request, Response> {
  if (peer.isClosed) return { send: refuseClosed, finish: refuseClosed };
  const result = deferred<Response>();
  result.promise.catch(() => undefined); // Reported by `send` and `finish`.
  let failure: Error | undefined;
  let hasResponse = false;
  const blockedSenders: (() => void)[] = [];
  const wakeAll = (): void => {
    for (const wake of blockedSenders.splice(0)) wake();
  };
  const call = peer.client.makeClientStreamRequest(
    method.path,
    toBuffer(method.request),
    fromBuffer(method.response),
    metadataOf(options),
    {},
    (error: grpc.ServiceError | null, response?: Response) => {
      release();
      if (error) fail(error);
      else result.resolve(response as Response);
      hasResponse = true;
      wakeAll();
    },
  );
  const fail = (error: unknown): void => {
    failure ??= peer.errorOf(error, options.signal);
    result.reject(failure);
    wakeAll();
  };
  call.on("error", fail);
  call.on("drain", wakeAll);
  const release = peer.watch(call, options.signal);
  return {
    send: async (request) => {
      if (failure ?? options.signal.aborted) throw failure ?? cancelledBy(options.signal);
      // The server stops reading once it has responded, so drop further messages.
      if (hasResponse || call.write(request)) return;
      await new Promise<void>((wake) => blockedSenders.push(wake));
      if (failure) throw failure as Error; // May have been set during the wait.
    },
    finish: () => {
      // A cancelled stream must not appear complete to the server.
      if (!hasResponse && !options.signal.aborted) call.end();
      return result.promise;
    },
  };
}

async function refuseClosed(): Promise<never> {
  throw closedError();
}

interface Deferred<T> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T) => void;
  readonly reject: (error: Error) => void;
}

function deferred<T>(): Deferred<T> {
  let resolve: (value: T) => void = () => undefined;
  let reject: (error: Error) => void = () => undefined;
  const promise = new Promise<T>((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}

function toBuffer<T>(codec: Codec<T>): (message: T) => Buffer {
  return (message) => asBuffer(codec.encode(message));
}

function fromBuffer<T>(codec: Codec<T>): (bytes: Buffer) => T {
  return (bytes) => codec.decode(bytes);
}

function metadataOf({ metadata = {} }: CallOptions): grpc.Metadata {
  const all = new grpc.Metadata();
  for (const [key, value] of Object.entries(metadata)) all.set(key, value);
  return all;
}
