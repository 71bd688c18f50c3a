import { OperationalError } from "../../../base/errors.ts";
import {
  makeVolumeChunk,
  type Node,
  type VolumeChunk,
  type VolumeReply,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { BoundedQueue } from "../../../system/async/bounded-queue.ts";
import { Wake } from "../../../system/async/wake.ts";
import { readOrder, type CommandCall } from "./command-call.ts";
import type { OrderRequest } from "./order-relay.ts";
import { bytesOf, planLink } from "./plan-link.ts";

/** The source's parts before it waits for the stop. See `VolumeChunk`. */
const LIVE_PARTS = 2;
const ALL_PARTS = 4;
const DIGEST_LIMITS = { capacity: 1 << 20, sizeOf: ({ data }: VolumeChunk) => 1024 + data.length };

export type Report = (step: VolumeProgress["step"], addedBytes?: number) => void;

/** The copy of one volume in a move. */
export interface Transfer {
  readonly source: Node;
  readonly target: Node;
  readonly name: string;
  /** The target's order. */
  readonly order: Omit<OrderRequest, "action">;
  readonly report: Report;
}

/** Completes a copy once the services have stopped. Returns the target's replies. */
export type SecondPass = () => Promise<readonly VolumeReply[]>;

export function copyInOnePass(
  call: CommandCall,
  { source, target, name, order, report }: Transfer,
  onFingerprint?: (fingerprint: string) => void,
): Promise<readonly VolumeReply[]> {
  const { relay, signal } = call;
  const links = planLink(call, source, target);
  async function* read(): AsyncGenerator<VolumeChunk> {
    const request = { ...readOrder(call, source, name), ...links.source, verify: true };
    for await (const { chunk } of relay.stream(source, request, signal)) {
      if (!chunk) continue;
      if (chunk.fingerprint !== "") onFingerprint?.(chunk.fingerprint);
      report(bytesOf(chunk) > 0 ? "copying" : "verifying", bytesOf(chunk));
      yield chunk;
    }
  }
  return relay.call(target, { ...order, ...links.target, action: "write" }, signal, read());
}

/**
 * Copies and verifies a volume while its services run. Both orders stay open until the second pass
 * ends or `call.signal` aborts. A failure is passed to `abort`, which must abort that signal.
 */
export async function copyFirstPass(
  call: CommandCall,
  { source, target, name, order, report }: Transfer,
  abort: (error: unknown) => void,
): Promise<SecondPass> {
  const { relay, signal } = call;
  const links = planLink(call, source, target);
  const toSource = new BoundedQueue(DIGEST_LIMITS);
  const compared = new Wake();
  let isStopped = false;
  async function* send(): AsyncGenerator<VolumeChunk> {
    const request = { ...readOrder(call, source, name), ...links.source, action: "send" as const };
    let parts = 0;
    try {
      for await (const { chunk } of relay.stream(source, request, signal, toSource.read(signal))) {
        if (!chunk) continue;
        if (parts >= LIVE_PARTS && !isStopped)
          throw new OperationalError("internal", `the second pass of ${name} began too early`);
        if (chunk.isEnd && ++parts === LIVE_PARTS) compared.set();
        else report(parts === 1 || parts === ALL_PARTS ? "verifying" : "copying", bytesOf(chunk));
        yield chunk;
      }
    } finally {
      toSource.discard();
    }
  }
  const receive = async (): Promise<readonly VolumeReply[]> => {
    let written: readonly VolumeReply[] = [];
    for await (const reply of relay.stream(
      target,
      { ...order, ...links.target, action: "receive" },
      signal,
      send(),
    )) {
      if (reply.chunk) await toSource.write(reply.chunk, signal);
      else written = [reply];
    }
    return written;
  };
  const received = receive();
  received.catch(abort);
  await compared.wait(signal);
  signal.throwIfAborted();
  return () => {
    isStopped = true;
    toSource.push([makeVolumeChunk({ isEnd: true })]);
    toSource.end();
    return received;
  };
}
